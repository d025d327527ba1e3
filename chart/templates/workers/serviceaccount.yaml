{{- include "rabbitmq-workers.facts" . -}}
{{- range .facts.workers }}
{{- if .componentValues.serviceAccount.create }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- $metadata := merge (pick .componentValues.serviceAccount "name" "annotations") . }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
automountServiceAccountToken: false
{{- end }}
{{- end }}
