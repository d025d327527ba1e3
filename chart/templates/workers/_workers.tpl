{{/*
Sets `.facts.workers`, the enabled workers: producer, consumer, then the entries of `workers` by name. Each has:
  root                the root context, so that a worker can be passed as a SCOPE
  component           its name and component label
  path                its values path, for error messages
  role                producer or consumer
  values              its values, merged over `producer` or `consumer`
  queues, vhost       its queues; vhost is empty if the external broker's URL sets it
  queuePath           `queue` or `queues`, whichever names them, for error messages
  user                its key in `.facts.users`
  image, pullPolicy   its container image
  hasImage            whether that has `workers`; if not, it is the Python image
  installs            whether an init container installs packages
  kind                Deployment, Job or CronJob
  isJob               whether it stops when its source ends
  resume              where a producer stores its checkpoint: pod, volume or empty
  code                {key, text, file, suffix, configMap}: the module with its handler or source
  settings            its environment variables, as strings; added once the queues are described
*/}}
{{- define "rabbitmq-workers.facts.workers" -}}
{{- $workers := list
      (dict "component" "producer" "path" "producer" "role" "producer" "values" .Values.producer)
      (dict "component" "consumer" "path" "consumer" "role" "consumer" "values" .Values.consumer) -}}
{{- range $name, $own := .Values.workers -}}
{{- $values := deepCopy (get $.Values $own.role) -}}
{{- include "rabbitmq-workers.resetUninherited" (dict "values" $values "own" $own) -}}
{{- $values = mergeOverwrite $values (omit (deepCopy $own) "role") -}}
{{- include "rabbitmq-workers.dropNulls" $values -}}
{{- $workers = append $workers (dict "component" $name "path" (printf "workers.%s" $name) "role" $own.role "values" $values) -}}
{{- end -}}
{{- range $workers -}}
{{- $_ := set . "queues" (.values.queues | default (list (.values.queue | default $.Values.queue.name))) -}}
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
{{- $image := dict "root" $ "image" $.Values.worker.image "tag" $.Chart.Version -}}
{{- if .image.repository }}{{ $_ := set $image "image" .image }}{{ end -}}
{{- $hasImage := or (not (empty .image.repository)) (not (include "rabbitmq-workers.installer.isImageUnset" $)) -}}
{{- if not $hasImage }}{{ $image = dict "root" $ "image" $.Values.reconciler.image "tag" (include "rabbitmq-workers.pythonTag" $) }}{{ end -}}
{{- /* A worker's own existingSecret may hold the shared login. */ -}}
{{- $user := .user | default "worker" -}}
{{- $queue := first $worker.queues -}}
{{- $vhost := .vhost | default (get $.Values.queues $queue | default dict).vhost | default (get $dead $queue) | default $noVhost -}}
{{- range $worker.queues }}{{ $_ := set $queues . (get $queues . | default $vhost) }}{{ end -}}
{{- $kind := .kind | default "Deployment" -}}
{{- $worker = merge (dict
      "root" $
      "queuePath" (empty .queues | ternary "queue" "queues")
      "vhost" $vhost
      "user" $user
      "image" (include "rabbitmq-workers.image" $image)
      "pullPolicy" $image.image.pullPolicy
      "hasImage" $hasImage
      "installs" (or (not $hasImage) (hasKey $.facts.codeFiles "requirements.txt"))
      "kind" $kind
      "isJob" (ne $kind "Deployment")
      "resume" (dig "resume" "type" "" . | replace "none" "")) $worker -}}
{{- include "rabbitmq-workers.worker.code" $worker -}}
{{- $running = append $running $worker -}}
{{- if and (eq .autoscaling.type "keda") (not .autoscaling.keda.authentication) }}{{ $scaled = $.Values.broker.enabled }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- /* An app names all its queues, so it gets no default one. */ -}}
{{- $hasApp := false -}}
{{- range $running }}{{ if .values.queues }}{{ $hasApp = true }}{{ end }}{{ end -}}
{{- if not (or $hasApp (hasKey $queues .Values.queue.name)) }}{{ $_ := set $queues .Values.queue.name "/" }}{{ end -}}
{{- $_ := set .facts "hasApp" $hasApp -}}
{{- $_ := set .facts "workers" $running -}}
{{- $_ := set .facts "queueVhosts" $queues -}}
{{- $_ := set .facts "scaler" $scaled -}}
{{- end -}}

{{/*
Resets the values that an entry of `workers` must not inherit.
Usage: dict "values" (a copy of `producer` or `consumer`, changed in place) "own" (the entry)
*/}}
{{- define "rabbitmq-workers.resetUninherited" -}}
{{- $values := .values -}}
{{- $_ := set $values "enabled" true -}}
{{- $_ := set $values.serviceAccount "name" "" -}}
{{- $_ := set $values "user" "" -}}
{{- if .own.user }}{{ $_ := set $values "existingSecret" "" }}{{ end -}}
{{- if or .own.queue .own.queues -}}
{{- $_ := set $values "queue" "" -}}
{{- $_ := unset $values "queues" -}}
{{- $_ := set $values "vhost" "" -}}
{{- if hasKey $values "retryQueue" }}{{ $_ := set $values "retryQueue" "" }}{{ end -}}
{{- end -}}
{{- /* Inline code is a single module, while a ConfigMap can hold several. */ -}}
{{- $key := eq .own.role "producer" | ternary "source" "handler" -}}
{{- $code := printf "%sCode" $key -}}
{{- $configMap := printf "%sConfigMap" $key -}}
{{- $module := splitList ":" (get .own $key | default (get $values $key)) | first -}}
{{- if or (get .own $configMap) (ne $module (splitList ":" (get $values $key) | first)) }}{{ $_ := set $values $code "" }}{{ end -}}
{{- if get .own $code }}{{ $_ := set $values $configMap "" }}{{ end -}}
{{- if dig "image" "repository" "" .own -}}
{{- $_ := set $values "image" (dict "registry" "" "tag" "" "digest" "" "pullPolicy" $values.image.pullPolicy) -}}
{{- end -}}
{{- /* Kubernetes accepts one strategy, one handler per probe and one source per variable. */ -}}
{{- if eq (dig "strategy" "type" "" .own | toString) "Recreate" }}{{ $_ := set $values "strategy" dict }}{{ end -}}
{{- range $name, $probe := pick .own "startupProbe" "readinessProbe" "livenessProbe" -}}
{{- $handlers := list "httpGet" "exec" "tcpSocket" "grpc" -}}
{{- range $key, $handler := $probe -}}
{{- if and $handler (has $key $handlers) -}}
{{- range without $handlers $key }}{{ $_ := unset (get $values $name | default dict) . }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- range $name, $_ := .own.env }}{{ $_ := unset $values.env $name }}{{ end -}}
{{- if has .own.kind (list "Deployment" "Job") }}{{ $_ := set $values "schedule" "" }}{{ end -}}
{{- if has .own.kind (list "Job" "CronJob") -}}
{{- $_ := set $values.autoscaling "type" "none" -}}
{{- $_ := set $values.podDisruptionBudget "enabled" false -}}
{{- end -}}
{{- end -}}

{{/* Removes nulls from a map, as Helm does for values that have defaults. Usage: MAP */}}
{{- define "rabbitmq-workers.dropNulls" -}}
{{- range $key, $value := . -}}
{{- if kindIs "map" $value -}}
{{- include "rabbitmq-workers.dropNulls" $value -}}
{{- else if kindIs "invalid" $value -}}
{{- $_ := unset $ $key -}}
{{- end -}}
{{- end -}}
{{- end -}}
