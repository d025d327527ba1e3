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
  timeZone: {{ .values.timeZone | default "Etc/UTC" | quote }}
  {{- /* While the broker is down, runs would pile up and then all publish at once. */}}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      {{- include "rabbitmq-workers.worker.jobSpec" . | nindent 6 }}
{{- end }}
{{- end }}
