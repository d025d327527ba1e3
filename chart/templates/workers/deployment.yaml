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
  {{- with .values.strategy }}
  strategy:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "rabbitmq-workers.selectorLabels" . | nindent 6 }}
  template:
    {{- include "rabbitmq-workers.worker.template" . | nindent 4 }}
{{- end }}
{{- end }}
