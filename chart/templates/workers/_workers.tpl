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
  hasFramework        whether it runs `workers`, and not its image's own program
  codeFiles           the files that it mounts
  installs            whether an init container installs packages
  isJob               whether it stops when its source ends
*/}}
{{- define "rabbitmq-workers.facts.workers" -}}
{{- $workers := list
      (dict "root" . "component" "producer" "path" "producer" "role" "producer" "own" .Values.producer)
      (dict "root" . "component" "consumer" "path" "consumer" "role" "consumer" "own" .Values.consumer) -}}
{{- range $name, $own := .Values.workers -}}
{{- $workers = append $workers (dict "root" $ "component" $name "path" (printf "workers.%s" $name) "role" $own.role "own" $own) -}}
{{- end -}}

{{- $enabled := list -}}
{{- range $workers -}}
{{- include "rabbitmq-workers.worker.mergeValues" . -}}
{{- if .values.enabled }}{{ $enabled = append $enabled . }}{{ end -}}
{{- end -}}

{{- $withFramework := list -}}
{{- range $enabled -}}
{{- include "rabbitmq-workers.fitResources" (dict "root" $ "path" .path "resources" .values.resources "own" .own.resources
      "defaults" (dict "requests.cpu" "50m" "requests.memory" "64Mi" "limits.memory" "256Mi")) -}}
{{- include "rabbitmq-workers.worker.describe" . -}}
{{- if .hasFramework }}{{ $withFramework = append $withFramework . }}{{ end -}}
{{- end -}}
{{- $_ := set .facts "frameworkWorkers" $withFramework -}}
{{- $_ := set .facts "workers" $enabled -}}
{{- end -}}

{{/* Adds the fields that follow from a worker's values alone. Usage: SCOPE */}}
{{- define "rabbitmq-workers.worker.describe" -}}
{{- $image := .values.image -}}
{{- /* Flux appends +DIGEST to the chart's version. */ -}}
{{- $defaultTag := splitList "+" .root.Chart.Version | first -}}

{{- /* A clone of the chart has only a placeholder, so its workers start from the Python image. */ -}}
{{- $isPlaceholder := and (eq $image.repository "rabbitmq-workers") (not (or $image.registry $image.tag $image.digest)) -}}
{{- $hasImage := or (not $isPlaceholder) (eq $image.pullPolicy "Never") -}}
{{- if not $hasImage -}}
{{- $image = .root.Values.reconciler.image -}}
{{- $defaultTag = include "rabbitmq-workers.pythonTag" . -}}
{{- end -}}

{{- $hasFramework := ne .values.framework "none" -}}
{{- $codeFiles := $hasFramework | ternary .root.facts.codeFiles dict -}}
{{- $_ := merge . (dict
      "hasFramework" $hasFramework
      "codeFiles" $codeFiles
      "queues" (.values.queues | default (list .values.queue))
      "user" (.values.user | default "worker")
      "image" (include "rabbitmq-workers.image" (dict "root" .root "image" $image "tag" $defaultTag))
      "pullPolicy" $image.pullPolicy
      "hasImage" $hasImage
      "installs" (or (not $hasImage) (hasKey $codeFiles "requirements.txt"))
      "isJob" (eq (.values.kind | default "") "Job")) -}}
{{- end -}}

{{/* Sets each worker's `vhost`, and `.facts.queueVhosts`. If two workers disagree about a queue, the checks report it. */}}
{{- define "rabbitmq-workers.facts.queueVhosts" -}}
{{- /* NAME.dead is in the virtual host of NAME. */ -}}
{{- $deadVhosts := dict -}}
{{- range $name, $queue := .Values.queues -}}
{{- $_ := set $deadVhosts (printf "%s.dead" $name) $queue.vhost -}}
{{- end -}}
{{- range $worker := .facts.workers -}}
{{- if and .values.vhost $.Values.broker.enabled -}}
{{- range .queues }}{{ $_ := set $deadVhosts (printf "%s.dead" .) $worker.values.vhost }}{{ end -}}
{{- end -}}
{{- end -}}

{{- $default := .Values.broker.enabled | ternary "/" "" -}}
{{- $vhosts := dict -}}
{{- range .facts.workers -}}
{{- $name := first .queues -}}
{{- $queue := get $.Values.queues $name | default dict -}}
{{- $vhost := or .values.vhost $queue.vhost (get $deadVhosts $name) $default -}}
{{- $_ := set . "vhost" $vhost -}}
{{- range .queues }}{{ $_ := set $vhosts . (get $vhosts . | default $vhost) }}{{ end -}}
{{- end -}}
{{- $_ := set .facts "queueVhosts" $vhosts -}}
{{- end -}}

{{/* Prints "true" if KEDA logs in with the chart's monitoring user, or the login of externalBroker.management. Usage: root */}}
{{- define "rabbitmq-workers.needsScalerUser" -}}
{{- range .facts.workers -}}
{{- $autoscaling := .values.autoscaling -}}
{{- if and $.facts.hasReconciler (eq $autoscaling.type "keda") (not $autoscaling.keda.authentication) }}true{{ end -}}
{{- end -}}
{{- end -}}

{{/* Prints what to set if nodes cannot pull the shared image. In a clone, a tag or digest may lack a registry. Usage: root */}}
{{- define "rabbitmq-workers.missingImage" -}}
{{- $image := "" -}}
{{- range .facts.workers -}}
{{- $isShared := and .hasImage (not .own.image) -}}
{{- if and $isShared (not (contains "/" .image)) (ne .pullPolicy "Never") }}{{ $image = .image }}{{ end -}}
{{- end -}}
{{- with $image -}}
workerDefaults.image.registry is empty, so nodes cannot pull {{ . }}: set that value, or load the image onto every node and set workerDefaults.image.pullPolicy to Never, or remove workerDefaults.image to run without one
{{- end -}}
{{- end -}}

{{/* Sets `.facts.consumers`, the framework's consumers of each queue by its name. */}}
{{- define "rabbitmq-workers.facts.consumers" -}}
{{- $consumers := dict -}}
{{- range $worker := .facts.frameworkWorkers -}}
{{- if eq .role "consumer" -}}
{{- range .queues }}{{ $_ := set $consumers . (append (get $consumers . | default list) $worker) }}{{ end -}}
{{- end -}}
{{- end -}}
{{- $_ := set .facts "consumers" $consumers -}}
{{- end -}}
