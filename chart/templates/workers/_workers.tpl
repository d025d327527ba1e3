{{/*
Sets `.facts.workers`, the enabled workers: producer, consumer, then the entries of `workers` by name. Each has:
  root                the root context, so that a worker can be passed as a SCOPE
  component           its name and component label
  path                its values path, for error messages
  role                producer or consumer
  own, values         the values that it sets itself; those merged over workerDefaults
  queues, vhost       its queues; vhost is empty if the external broker's URL sets it
  user                its key in `.facts.users`
  image, pullPolicy   its container image
  hasImage            whether that has `workers`; if not, it is the Python image
  installs            whether an init container installs packages
  kind                Deployment, Job or CronJob
  isJob               whether it stops when its source ends
  resume              where a producer stores its checkpoint: pod, volume or empty
  settings            its environment variables, as strings; added once the queues are described
*/}}
{{- define "rabbitmq-workers.facts.workers" -}}
{{- $workers := list
      (dict "root" . "component" "producer" "path" "producer" "role" "producer" "own" .Values.producer)
      (dict "root" . "component" "consumer" "path" "consumer" "role" "consumer" "own" .Values.consumer) -}}
{{- range $name, $own := .Values.workers -}}
{{- $workers = append $workers (dict "root" $ "component" $name "path" (printf "workers.%s" $name) "role" $own.role "own" $own) -}}
{{- end -}}
{{- range $workers -}}
{{- include "rabbitmq-workers.worker.mergeValues" . -}}
{{- $_ := set . "queues" (.values.queues | default (list .values.queue)) -}}
{{- end -}}
{{- $running := list -}}
{{- $queues := dict -}}
{{- $scaled := false -}}
{{- $noVhost := .Values.broker.enabled | ternary "/" "" -}}
{{- /* NAME.dead is in the virtual host of NAME. */ -}}
{{- $dead := dict -}}
{{- range $name, $_ := .Values.queues }}{{ $_ := set $dead (printf "%s.dead" $name) .vhost }}{{ end -}}
{{- range $workers -}}
{{- if and .values.enabled .values.vhost $.Values.broker.enabled -}}
{{- $vhost := .values.vhost -}}
{{- range .queues }}{{ $_ := set $dead (printf "%s.dead" .) $vhost }}{{ end -}}
{{- end -}}
{{- end -}}
{{- range $worker := $workers -}}
{{- with .values -}}
{{- if .enabled -}}
{{- $image := dict "root" $ "image" .image "tag" $.Chart.Version -}}
{{- $hasImage := not (empty (include "rabbitmq-workers.worker.hasImage" $worker)) -}}
{{- if not $hasImage }}{{ $image = dict "root" $ "image" $.Values.reconciler.image "tag" (include "rabbitmq-workers.pythonTag" $) }}{{ end -}}
{{- /* A worker's own existingSecret may hold the shared login. */ -}}
{{- $user := .user | default "worker" -}}
{{- $queue := first $worker.queues -}}
{{- $vhost := .vhost | default (get $.Values.queues $queue | default dict).vhost | default (get $dead $queue) | default $noVhost -}}
{{- range $worker.queues }}{{ $_ := set $queues . (get $queues . | default $vhost) }}{{ end -}}
{{- $kind := .kind | default "Deployment" -}}
{{- $worker = merge (dict
      "vhost" $vhost
      "user" $user
      "image" (include "rabbitmq-workers.image" $image)
      "pullPolicy" $image.image.pullPolicy
      "hasImage" $hasImage
      "installs" (or (not $hasImage) (hasKey $.facts.codeFiles "requirements.txt"))
      "kind" $kind
      "isJob" (ne $kind "Deployment")
      "resume" (dig "resume" "type" "" . | replace "none" "")) $worker -}}
{{- $running = append $running $worker -}}
{{- if and (eq .autoscaling.type "keda") (not .autoscaling.keda.authentication) }}{{ $scaled = $.Values.broker.enabled }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $_ := set .facts "workers" $running -}}
{{- $_ := set .facts "queueVhosts" $queues -}}
{{- $_ := set .facts "scaler" $scaled -}}
{{- end -}}
