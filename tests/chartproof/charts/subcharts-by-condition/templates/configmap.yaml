apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-{{ .Chart.Name }}
data:
  shared: {{ .Values.global.shared | quote }}
  own: {{ .Values.own | quote }}
