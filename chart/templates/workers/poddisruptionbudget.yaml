{{- include "rabbitmq-workers.facts" . -}}
{{- range $worker := .facts.workers }}
{{- with .componentValues.podDisruptionBudget }}
{{- if .enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "rabbitmq-workers.metadata" $worker | nindent 2 }}
spec:
  {{- if toString .minAvailable }}
  minAvailable: {{ .minAvailable }}
  {{- else }}
  maxUnavailable: {{ .maxUnavailable }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "rabbitmq-workers.selectorLabels" $worker | nindent 6 }}
{{- end }}
{{- end }}
{{- end }}
