{{- include "rabbitmq-workers.facts" . -}}
{{- range $name, $schedule := .Values.schedules }}
{{- /* Skip a schedule whose queue has no consumer: checks.schedules reports it. */}}
{{- with get $.facts.consumers (.queue | default "") }}
{{- $worker := first . }}
{{- $values := include "rabbitmq-workers.schedule.values" $worker | fromYaml }}
{{- $inherited := omit $worker "componentValues" "codeFiles" "installs" }}
{{- $scope := merge (dict "componentValues" $values "codeFiles" dict "installs" (not $worker.hasImage)) $inherited }}
{{- $timeZone := $schedule.timeZone | default "Etc/UTC" }}
{{- $cronJob := include "rabbitmq-workers.schedule.name" (dict "root" $ "key" $name) }}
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
        metadata:
          {{- $annotations := include "rabbitmq-workers.vault.scheduleAnnotations" $worker | fromYaml }}
          {{- include "rabbitmq-workers.podMetadata" (dict
                "root" $
                "component" "schedule"
                "componentValues" $values
                "annotations" $annotations) | nindent 10 }}
        spec:
          {{- include "rabbitmq-workers.podSpec" $scope | nindent 10 }}
          restartPolicy: OnFailure
          volumes:
            {{- include "rabbitmq-workers.worker.volumes" $scope | trim | nindent 12 }}
          {{- /* The volumes have the credentials in existingSecret. Keep its other keys out of envFrom. */}}
          {{- $_ := unset $values "existingSecret" }}
          {{- if $scope.installs }}
          initContainers:
            {{- include "rabbitmq-workers.installer.container" $scope | nindent 12 }}
          {{- end }}
          containers:
            - name: tick
              {{- $env := fromYaml `JOB_NAME: {fieldRef: {fieldPath: "metadata.labels['job-name']"}}` }}
              {{- $container := merge (dict "command" "tick" "env" $env) $scope }}
              {{- include "rabbitmq-workers.worker.container" $container | nindent 14 }}
              args:
                - --job=$(JOB_NAME)
                - {{ print "--schedule=" $schedule.schedule | quote }}
                - {{ print "--time-zone=" $timeZone | quote }}
                - --
                - {{ quote $schedule.queue }}
                - {{ quote $name }}
{{- end }}
{{- end }}

{{/*
The values of a schedule's pod, as YAML. The pod only publishes a message. It has the image,
credentials and node settings of the queue's consumer, but neither its code nor its other secrets.
Usage: the consumer's SCOPE
*/}}
{{- define "rabbitmq-workers.schedule.values" -}}
{{- $shared := omit .componentValues "code" "envFrom" "topologySpreadConstraints" "runtimeClassName" "extraPodSpec" -}}
{{ omit $shared "affinity" "resources" "serviceAccount" "env" "extraVolumes" "extraVolumeMounts" | toYaml }}
affinity: {{ pick (.componentValues.affinity | default dict) "nodeAffinity" | toJson }}
extraPodSpec: {{ include "rabbitmq-workers.inheritedPodSpec" .componentValues }}
resources: {{ toJson .root.facts.resources.reconciler }}
serviceAccount:
  {{- $needsToken := eq (include "rabbitmq-workers.vault.isNeededToConnect" .) "true" }}
  automount: {{ and $needsToken .componentValues.serviceAccount.automount }}
  {{- omit .componentValues.serviceAccount "automount" | toYaml | nindent 2 }}

{{- /* Keep only the variables and volumes needed to install `workers` and to connect. */}}
env:
  {{- $settings := include "rabbitmq-workers.worker.settings" . | fromYaml }}
  {{- range $name, $value := pick $settings "MQ_APP_ID" "MQ_SECRETS_DIR" "MQ_CONNECT_TIMEOUT" }}
  {{- if not (hasKey $.componentValues.env $name) }}
  {{ $name }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
  {{- range $name, $value := .componentValues.env }}
  {{- if regexMatch "^(MQ_|PIP_|SSL_CERT_|(PYTHON)?PATH$|(?i:https?|no)_(?i:proxy)$)" $name }}
  {{ quote $name }}: {{ kindIs "string" $value | ternary (quote $value) (toJson $value) }}
  {{- end }}
  {{- end }}
{{- range $key := list "extraVolumes" "extraVolumeMounts" }}
{{ $key }}:
  {{- range get $.componentValues $key }}
  {{- $name := include "rabbitmq-workers.rendered" (dict "root" $.root "value" .name) }}
  {{- if include "rabbitmq-workers.worker.needsVolume" (dict "worker" $ "name" $name) }}
  - {{ toJson . }}
  {{- end }}
  {{- end }}
{{- end }}
{{- end -}}
