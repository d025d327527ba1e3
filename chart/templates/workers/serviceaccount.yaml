{{- include "rabbitmq-workers.facts" . -}}
{{- range .facts.workers }}
{{- if .values.serviceAccount.create }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (pick .values.serviceAccount "name" "annotations") .) | nindent 2 }}
automountServiceAccountToken: false
{{- end }}
{{- end }}
