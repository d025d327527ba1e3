apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-printed
data:
  # <nil> in a comment harms nobody
  given: {{ printf "%s" .Values.given | quote }}
  number: {{ printf "port %v" .Values.port | quote }}
  empty: {{ .Values.missing | quote }}
  percent: "100%! (all of it)"
  markup: <nothing> <value>
binaryData:
  archive: QQ2e+06k
