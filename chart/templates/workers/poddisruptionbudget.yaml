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
  {{- /* Otherwise pods that crash, or that wait for the broker, would block a node drain. */}}
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "rabbitmq-workers.selectorLabels" $worker | nindent 6 }}
{{- end }}
{{- end }}
{{- end }}
