{{- include "rabbitmq-workers.facts" . -}}
{{- range $worker := .facts.workers }}
{{- with .code }}
{{- if .text }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (dict "suffix" .suffix) $worker) | nindent 2 }}
data:
  {{ .file }}: {{ toJson .text }}
{{- end }}
{{- end }}
{{- end }}
