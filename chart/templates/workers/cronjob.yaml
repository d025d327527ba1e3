{{- include "rabbitmq-workers.facts" . -}}
{{- range $name, $schedule := .Values.schedules }}
{{- /* The checks report a queue without a consumer. */}}
{{- with get $.facts.consumers (.queue | default "") }}
{{- $worker := first . }}
{{- $timeZone := $schedule.timeZone | default "Etc/UTC" }}
{{- $cronJob := include "rabbitmq-workers.schedule.name" (list $ $name) }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "schedule" "name" $cronJob) | nindent 2 }}
spec:
  schedule: {{ quote $schedule.schedule }}
  timeZone: {{ quote $timeZone }}
  startingDeadlineSeconds: 3600
  {{- /* A Job keeps trying until the next one is due, for at most a day. */}}
  concurrencyPolicy: Replace
  successfulJobsHistoryLimit: 1
  jobTemplate:
    spec:
      activeDeadlineSeconds: 86400
      backoffLimit: 1000
      template:
        {{- $args := list (print "--schedule=" $schedule.schedule) (print "--time-zone=" $timeZone) "--" $schedule.queue $name }}
        {{- include "rabbitmq-workers.schedule.pod" (dict "worker" $worker "args" $args) | nindent 8 }}
{{- end }}
{{- end }}
