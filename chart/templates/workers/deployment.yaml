{{- include "rabbitmq-workers.facts" . -}}
{{- range .facts.workers }}
{{- if not .isJob }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (dict "annotations" .values.annotations) .) | nindent 2 }}
spec:
  {{- if eq .values.autoscaling.type "none" }}
  replicas: {{ int .values.replicas }}
  {{- end }}
  {{- if .values.strategy }}
  strategy:
    {{- toYaml .values.strategy | nindent 4 }}
  {{- else if eq .resume "volume" }}
  {{- /* The old pod must release the volume before a new one can attach it. */}}
  strategy:
    type: Recreate
  {{- end }}
  selector:
    matchLabels:
      {{- include "rabbitmq-workers.selectorLabels" . | nindent 6 }}
  template:
    {{- include "rabbitmq-workers.worker.template" . | nindent 4 }}
{{- end }}
{{- end }}
