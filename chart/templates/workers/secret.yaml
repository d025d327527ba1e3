{{- include "rabbitmq-workers.facts" . -}}
{{- range .facts.workers }}
{{- if .connection.url }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "rabbitmq-workers.metadata" . | nindent 2 }}
type: Opaque
stringData:
  MQ_URL: {{ quote .connection.url }}
{{- end }}
{{- end }}
