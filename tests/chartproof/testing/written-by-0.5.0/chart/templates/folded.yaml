{{- if .Values.port }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: folded
data:
  conf: >
    one
    line
{{- end -}}
