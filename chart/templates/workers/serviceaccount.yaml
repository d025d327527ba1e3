{{- include "rabbitmq-workers.facts" . -}}
{{- range .facts.workers }}
{{- if .componentValues.serviceAccount.create }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (pick .componentValues.serviceAccount "name" "annotations") .) | nindent 2 }}
automountServiceAccountToken: false
{{- end }}
{{- end }}
