apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
data:
  color: {{ .Values.color | default "none" | quote }}
