{{- include "rabbitmq-workers.facts" . -}}
{{- range .facts.workers }}
{{- if eq .kind "CronJob" }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (dict "annotations" .values.annotations) .) | nindent 2 }}
spec:
  schedule: {{ quote .values.schedule }}
  timeZone: {{ quote .values.timeZone }}
  {{- /* While the broker is down, runs would pile up and then all publish at once. */}}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      completions: {{ int .values.replicas }}
      parallelism: {{ int .values.replicas }}
      template:
        {{- include "rabbitmq-workers.worker.template" . | nindent 8 }}
{{- end }}
{{- end }}
