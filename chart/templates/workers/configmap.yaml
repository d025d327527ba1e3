{{- include "rabbitmq-workers.facts" . -}}
{{- range .facts.workers }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rabbitmq-workers.metadata" . | nindent 2 }}
data:
  {{- include "rabbitmq-workers.worker.settings" . | nindent 2 }}
{{- end }}
