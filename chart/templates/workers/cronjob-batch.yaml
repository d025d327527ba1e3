{{- include "rabbitmq-workers.facts" . -}}
{{- range .facts.workers }}
{{- if .isJob }}
{{- $values := .componentValues }}
{{- $name := include "rabbitmq-workers.worker.cronJobName" . }}
{{- $scope := merge (dict "name" $name "labels" $values.labels "annotations" $values.annotations) . }}
{{- $metadata := include "rabbitmq-workers.metadata" $scope }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- $metadata | nindent 2 }}
spec:
  {{- /* Kubernetes requires a schedule, even of a CronJob that only `kubectl create job` starts. */}}
  schedule: {{ $values.schedule | default "@yearly" | quote }}
  timeZone: {{ $values.timeZone | default "Etc/UTC" | quote }}
  suspend: {{ or (not $values.schedule) (eq (int $values.replicas) 0) }}
  {{- /* Without a deadline, a new schedule would catch up on a run that was due long ago. */}}
  startingDeadlineSeconds: 3600
  concurrencyPolicy: Forbid
  jobTemplate:
    metadata:
      {{- pick (fromYaml $metadata) "labels" "annotations" | toYaml | nindent 6 }}
    spec:
      completions: {{ int $values.completions }}
      parallelism: {{ int $values.completions }}
      {{- /* No podFailurePolicy: with one, a program that exits with 0 on SIGTERM would complete the Job. */}}
      backoffLimit: {{ dig "backoffLimit" (ternary 0 6 .hasCommand) $values | int }}
      {{- with $values.activeDeadlineSeconds }}
      activeDeadlineSeconds: {{ int . }}
      {{- end }}
      template:
        {{- include "rabbitmq-workers.worker.template" . | nindent 8 }}
{{- end }}
{{- end }}
