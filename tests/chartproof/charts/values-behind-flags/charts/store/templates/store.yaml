{{- if .Values.login.user }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-store
data:
  user: {{ .Values.login.user }}
{{- end }}
