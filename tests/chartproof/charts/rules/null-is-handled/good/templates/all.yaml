apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
data:
  user: {{ .Values.login.user }}
  image: {{ .Values.image.repository }}:{{ .Values.image.tag }}
  name: {{ trunc 5 (required "name is required" .Values.name) }}
  {{- with .Values.service }}
  port: {{ .port | quote }}
  {{- end }}
  {{- if not .Values.mode }}
  {{- fail "mode must be given" }}
  {{- end }}
