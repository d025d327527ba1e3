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
          {{- if not (hasKey $values "envFrom") }}
            {{- /* The volumes have the credentials in existingSecret. Keep its other keys out of envFrom. */}}
            {{- $_ := unset $values "existingSecret" }}
          {{- end }}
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
                - {{ include "rabbitmq-workers.unexpanded" $schedule.queue | quote }}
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
{{- $volumes := dict "extraVolumes" list "extraVolumeMounts" list }}
{{- range $key, $_ := $volumes }}
  {{- range get $.componentValues $key }}
    {{- $name := include "rabbitmq-workers.rendered" (dict "root" $.root "value" .name) }}
    {{- if include "rabbitmq-workers.worker.needsVolume" (dict "worker" $ "name" $name) }}
      {{- $_ := set $volumes $key (append (get $volumes $key) .) }}
    {{- end }}
  {{- end }}
{{- end }}
{{ toYaml $volumes }}

{{- $needed := dict "env" .componentValues.env "mounts" $volumes.extraVolumeMounts }}
{{- $names := include "rabbitmq-workers.schedule.variables" $needed | fromJsonArray }}
env:
  {{- $settings := include "rabbitmq-workers.worker.settings" . | fromYaml }}
  {{- range $name, $value := pick $settings "MQ_APP_ID" "MQ_SECRETS_DIR" "MQ_CONNECT_TIMEOUT" }}
  {{- if not (hasKey $.componentValues.env $name) }}
  {{ $name }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
  {{- range $name, $value := .componentValues.env }}
  {{- if has $name $names }}
  {{ quote $name }}: {{ kindIs "string" $value | ternary (quote $value) (toJson $value) }}
  {{- end }}
  {{- $names = without $names $name }}
  {{- end }}
{{- if $names }}
{{- /* These names are referred to, and only a Secret or a ConfigMap can have them. */}}
envFrom: {{ toJson .componentValues.envFrom }}
{{- end }}
{{- end -}}

{{/*
Prints, as a JSON array, the names of the consumer's variables that a schedule's pod needs: its own
settings, and each $(NAME) that those settings or the pod's mounts refer to.
Usage: dict "env" MAP "mounts" LIST
*/}}
{{- define "rabbitmq-workers.schedule.variables" -}}
  {{- $names := list -}}
  {{- range $name, $_ := .env -}}
    {{- if regexMatch "^(MQ_|PIP_|SSL_CERT_|(PYTHON)?PATH$|(?i:https?|no)_(?i:proxy)$)" $name -}}
      {{- $names = append $names $name -}}
    {{- end -}}
  {{- end -}}

  {{- /* A mount may refer to a variable, whose own references go two levels deep. */ -}}
  {{- range until 3 -}}
    {{- $texts := toJson $.mounts -}}
    {{- range $names -}}
      {{- $texts = print $texts (get $.env . | toJson) -}}
    {{- end -}}
    {{- range regexFindAll `\$\([^()"]+\)` (replace "$$" "" $texts) -1 -}}
      {{- $name := trimAll "$()" . -}}
      {{- $isFromKubernetes := and (regexMatch "^KUBERNETES_(SERVICE_|PORT)" $name) (not (hasKey $.env $name)) -}}
      {{- if not $isFromKubernetes -}}
        {{- $names = append $names $name | uniq -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- toJson $names -}}
{{- end -}}
