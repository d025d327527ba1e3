apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
data:
  image: {{ .Values.image.repository }}:{{ .Values.image.tag }}
  {{- if not (kindIs "string" .Values.name) }}
  {{- fail "name must be a text" }}
  {{- end }}
  name: {{ trunc 5 .Values.name }}
