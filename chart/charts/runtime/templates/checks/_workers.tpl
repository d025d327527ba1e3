{{/* Runs the checks of each worker, and those of the workers as a whole. */}}
{{- define "rabbitmq-workers.checks.workers" -}}
  {{- $reservedPatterns := list
        "producer" "consumer" "test" "code-check" "worker-(code|installer|queues)" "scaler" "schedule"
        "(reconciler|guard)(-topology|-state)?" "await" "doctor" "preflight" "workers-dashboard" "broker.*" }}

  {{- range .facts.workers }}
    {{- include "rabbitmq-workers.checks.overrides" . }}
    {{- include "rabbitmq-workers.checks.framework" . }}
    {{- include "rabbitmq-workers.checks.workerQueues" . }}
    {{- include "rabbitmq-workers.checks.workerCredentials" . }}
    {{- include "rabbitmq-workers.checks.secondUrl" . }}
    {{- include "rabbitmq-workers.checks.disruptionBudget" . }}
    {{- include "rabbitmq-workers.checks.autoscaling" . }}
    {{- include "rabbitmq-workers.checks.rootContainers" . }}
    {{- if eq .role "producer" }}
      {{- include "rabbitmq-workers.checks.producer" . }}
    {{- else if .hasFramework }}
      {{- include "rabbitmq-workers.checks.consumer" . }}
    {{- end }}

    {{- if or .componentValues.extraVolumes .componentValues.extraVolumeMounts }}
      {{- $pod := (include "rabbitmq-workers.worker.template" . | fromYaml).spec }}
      {{- if $pod }}
        {{- include "rabbitmq-workers.checks.mounts" (dict "path" .path "pod" $pod) }}
      {{- end }}
    {{- end }}

    {{- if regexMatch (printf `^workers\.(%s)$` (join "|" $reservedPatterns)) .path }}
      - {{ .path }}: that name is reserved for the chart's own objects: choose another name
    {{- end }}
  {{- end }}

  {{- /*
  On a real cluster, an image that can't be pulled is an error: `helm install --wait` would time out
  before it prints any warning. `helm lint` and `helm template` still succeed.
  */}}
  {{- $missingImage := include "rabbitmq-workers.missingImage" . }}
  {{- if and $missingImage (include "rabbitmq-workers.lookup.hasCluster" .) }}
    - {{ $missingImage }}
  {{- end }}

  {{- if not (or .facts.hasReconciler .facts.workers) }}
    - broker.enabled, producer.enabled and consumer.enabled are all false, and no entry in workers
      is enabled: there is nothing to install
  {{- end }}
{{- end -}}

{{/* Reports a schedule whose CronJob's name is taken, or whose queue has no consumer. */}}
{{- define "rabbitmq-workers.checks.schedules" -}}
  {{- $paths := dict }}
  {{- range .facts.workers }}
    {{- if .isJob }}
      {{- $_ := set $paths (include "rabbitmq-workers.worker.cronJobName" .) .path }}
    {{- end }}
  {{- end }}

  {{- range $key, $schedule := .Values.schedules }}
    {{- $name := include "rabbitmq-workers.schedule.name" (dict "root" $ "key" $key) }}
    {{- if hasKey $paths $name }}
      - schedules.{{ $key }} and {{ get $paths $name }} would both be the CronJob {{ $name }}:
        rename one
    {{- else if not (hasKey $.facts.consumers .queue) }}
      - schedules.{{ $key }}.queue is {{ .queue }}, which no enabled consumer has in its queues.
        Correct the name. To turn the schedule off, set schedules.{{ $key }} to null
      {{- if ne (len $.facts.workers) (len $.facts.frameworkWorkers) -}}
        . Consumers with framework none don't count
      {{- end }}
    {{- end }}
    {{- $_ := set $paths $name (print "schedules." $key) }}
  {{- end }}
{{- end -}}

{{/*
Reports two components that would create the same ServiceAccount. The last one would silently
overwrite the other.
*/}}
{{- define "rabbitmq-workers.checks.serviceAccounts" -}}
  {{- $components := .facts.workers }}
  {{- if .Values.broker.enabled }}
    {{- $components = prepend $components (dict "path" "broker" "componentValues" .Values.broker) }}
  {{- end }}

  {{- $creators := dict }}
  {{- range $components }}
    {{- $account := .componentValues.serviceAccount }}
    {{- if and $account.create (hasKey $creators $account.name) }}
      - {{ get $creators $account.name }}.serviceAccount.name and {{ .path }}.serviceAccount.name
        are both {{ quote $account.name }}, and both would be created: set serviceAccount.create to
        false in one of them
    {{- else if and $account.create $account.name }}
      {{- $_ := set $creators $account.name .path }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports keys that don't belong in a worker's own values, and keys that it must set. This check and
those below it take one worker.
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.checks.overrides" -}}
  {{- $otherRole := eq .role "consumer" | ternary "producer" "consumer" }}
  {{- range include "rabbitmq-workers.worker.roleKeys" $otherRole | splitList " " }}
    {{- if and (eq . "queue") (hasKey $.overrides .) }}
      - {{ $.path }}.queue is set, but a consumer takes a list: replace it with {{ $.path }}.queues:
        [{{ $.overrides.queue }}]
    {{- else if hasKey $.overrides . }}
      - {{ $.path }}.{{ . }} is set, but only a {{ $otherRole }} has that value: remove it
    {{- end }}
  {{- end }}

  {{- range $key, $_ := pick .overrides "code" "packageIndex" "checkCode" }}
    - {{ $.path }}.{{ $key }} is set, but all workers share that value: move it to
      workerDefaults.{{ $key }}
  {{- end }}

  {{- /*
  Entries of `workers` don't inherit from `producer` or `consumer`. Report a value set in those
  sections while this worker falls back to the built-in default. That default would log and discard
  real messages, publish Hello World, or use a queue that no other worker uses.
  */}}
  {{- $builtIn := dict
        "handler" "sample_workers.consumer:handle"
        "queues" (list "test")
        "source" "sample_workers.producer:greetings"
        "queue" "test" }}
  {{- range $key, $value := pick .componentValues "handler" "queues" "source" "queue" }}
    {{- $notInherited := get (get $.root.Values $.role) $key }}
    {{- $fallsBack := and (not (hasKey $.overrides $key)) (deepEqual $value (get $builtIn $key)) }}
    {{- $isRead := or $.hasFramework (hasPrefix "queue" $key) }}
    {{- if and $isRead $fallsBack $notInherited (not (deepEqual $value $notInherited)) }}
      - {{ $.path }}.{{ $key }} is not set, and workers don't inherit {{ $.role }}.{{ $key }},
        {{ $notInherited }}: set {{ $.path }}.{{ $key }} or workerDefaults.{{ $key }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Reports a worker that uses the queue of `helm test`, or the wrong virtual host. */}}
{{- define "rabbitmq-workers.checks.workerQueues" -}}
  {{- $values := .root.Values }}
  {{- if and $values.tests.enabled (has .root.facts.testQueue .queues) }}
    - {{ $.path }}.{{ eq .role "producer" | ternary "queue is" "queues has" }}
      {{ .root.facts.testQueue }}, which is tests.queue, so `helm test` would take your messages.
      Set tests.queue to a name that no worker uses
  {{- end }}

  {{- if not $values.broker.enabled }}
    {{- if and .componentValues.vhost (not (or $values.externalBroker.url .componentValues.existingSecret)) }}
      - {{ $.path }}.vhost is {{ .vhost }}, but the URL comes from externalBroker.existingSecret:
        put the virtual host in that URL, or set externalBroker.url
    {{- end }}
  {{- else if has .vhost (prepend $values.vhosts "/") }}
    {{- /* A worker has one URL, so all its queues share a virtual host. */}}
    {{- range $queue := .queues }}
      {{- $vhosts := list (get $.root.facts.queueVhosts $queue) (dig $queue "vhost" $.vhost $values.queues) }}
      {{- with without $vhosts $.vhost }}
        - {{ $.path }}.vhost is {{ $.vhost }}, but its queue {{ $queue }} is in the virtual host
          {{ first . }}, according to queues or another worker: use the same virtual host, or rename
          the queue
      {{- end }}
    {{- end }}
  {{- else if .componentValues.vhost }}
    - {{ $.path }}.vhost is {{ .vhost }}, which is not in vhosts: add it there
  {{- end }}
{{- end -}}

{{/* Reports a PodDisruptionBudget that is invalid, or that would block node drains. */}}
{{- define "rabbitmq-workers.checks.disruptionBudget" -}}
  {{- $budget := .componentValues.podDisruptionBudget }}
  {{- $scaling := .componentValues.autoscaling }}
  {{- $isFixed := eq $scaling.type "none" }}
  {{- $fewest := $isFixed | ternary .componentValues.replicas $scaling.minReplicas | int }}
  {{- $hasPods := or $fewest (not $isFixed) }}

  {{- /* The fewest pods of which one may be evicted. Kubernetes rounds a percentage up. */}}
  {{- $available := toString $budget.minAvailable }}
  {{- $enough := add1 (atoi $available) }}
  {{- if hasSuffix "%" $available }}
    {{- $enough = trimSuffix "%" $available | atoi | sub 100 | divf 100 | ceil | int }}
  {{- end }}

  {{- if $budget.enabled }}
    {{- if .isJob }}
      - {{ $.path }}.kind is CronJob, but {{ $.path }}.podDisruptionBudget.enabled is true: disable
        the budget, or use Deployment
    {{- else if not (or $available $budget.maxUnavailable) }}
      - {{ $.path }}.podDisruptionBudget.minAvailable and
        {{ $.path }}.podDisruptionBudget.maxUnavailable are both empty: set one of them
    {{- else if and $hasPods (lt (max $fewest 1) $enough) }}
      {{- $key := $isFixed | ternary "replicas" "autoscaling.minReplicas" }}
      - {{ $.path }}.podDisruptionBudget.minAvailable is {{ $available }}, with {{ $.path }}.{{ $key }}
        {{ $fewest }}: this blocks node drains. Either raise {{ $.path }}.{{ $key }} to {{ $enough }},
        or set {{ $.path }}.podDisruptionBudget.minAvailable to "" so that maxUnavailable applies
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Reports a producer whose messages may be too large for the broker, or whose kind doesn't fit. */}}
{{- define "rabbitmq-workers.checks.producer" -}}
  {{- $body := include "rabbitmq-workers.bytes" .componentValues.maxBody | int64 }}
  {{- with .root.Values.broker }}
    {{- $hasCustomLimit := contains "max_message_size" (print .extraConfig .advancedConfig) }}
    {{- if and .enabled (gt $body (mul 16 1024 1024)) (not $hasCustomLimit) }}
      - {{ $.path }}.maxBody is {{ include "rabbitmq-workers.text" $.componentValues.maxBody }}, but
        the broker accepts at most 16Mi: add `max_message_size = {{ $body }}` to broker.extraConfig
    {{- end }}
  {{- end }}

  {{- if and .isJob .hasFramework (eq .componentValues.source "sample_workers.producer:greetings") }}
    - {{ $.path }}.kind is CronJob, but {{ $.path }}.source is the sample producer, which never ends:
      use Deployment, or a finite source
  {{- end }}

  {{- $ofCronJob := pick .overrides "schedule" "timeZone" "completions" "backoffLimit" "activeDeadlineSeconds" }}
  {{- range $key, $value := $ofCronJob }}
    {{- if not (or $.isJob (kindIs "invalid" $value)) }}
      - {{ $.path }}.{{ $key }} is set, but only a CronJob has that value. Set {{ $.path }}.kind to
        CronJob, or remove {{ $key }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Reports a consumer of a stream, and a prefetch that is too small for the other options. */}}
{{- define "rabbitmq-workers.checks.consumer" -}}
  {{- /*
  Check the worker's options and each queue's separately, without merging them: a handler's
  decorator, which the chart can't see, may override the worker's options.
  */}}
  {{- $places := dict .path .componentValues }}
  {{- range .queues }}
    {{- $_ := set $places (print "queues." .) (dig . dict $.root.Values.queues) }}
    {{- if eq (dig "queues" . "type" "" $.root.facts) "stream" }}
      {{- $setting := include "rabbitmq-workers.queue.path" (dict "root" $.root "name" . "key" "type") }}
      - {{ $.path }}.queues has {{ . }}, but {{ $setting }} is stream, which workers cannot consume:
        use quorum
    {{- end }}
  {{- end }}

  {{- range $path, $options := $places }}
    {{- range $key, $number := pick $options "concurrency" "batch" }}
      {{- if and $options.prefetch (lt (int $options.prefetch) (int $number)) }}
        - {{ $path }}.prefetch is {{ $options.prefetch }}, less than {{ $path }}.{{ $key }},
          {{ $number }}, which could never be reached: raise prefetch, or remove it
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports an autoscaler that could never work. An autoscaled Deployment sets no `replicas`, so it
would shrink to one pod and stay there.
*/}}
{{- define "rabbitmq-workers.checks.autoscaling" -}}
  {{- $root := .root }}
  {{- $scaling := .componentValues.autoscaling }}
  {{- if and (ne $scaling.type "none") (gt (int $scaling.minReplicas) (int $scaling.maxReplicas)) }}
    - {{ $.path }}.autoscaling.minReplicas is {{ $scaling.minReplicas }}, more than
      {{ $.path }}.autoscaling.maxReplicas, {{ $scaling.maxReplicas }}: lower it, or raise the
      maximum
  {{- else if and (eq $scaling.type "hpa") (eq (int $scaling.minReplicas) 0) }}
    - {{ $.path }}.autoscaling.minReplicas is 0, but with hpa a worker needs a pod. Use at least 1.
      Only a consumer can scale to 0, with {{ $.path }}.autoscaling.type set to keda
  {{- else if and (eq $scaling.type "keda") (eq (int $scaling.minReplicas) 0) }}
    {{- if and (eq $scaling.keda.mode "DeliverGetRate") (not $scaling.keda.triggers) }}
      - {{ $.path }}.autoscaling.minReplicas is 0, but with the mode DeliverGetRate, KEDA would never
        start a pod, because nothing is delivered without one. Use at least 1, or another mode
    {{- end }}
  {{- end }}

  {{- $cpuRequest := ((.componentValues.resources).requests).cpu }}
  {{- if and .isJob (ne $scaling.type "none") }}
    - {{ $.path }}.kind is CronJob, but {{ $.path }}.autoscaling.type is {{ $scaling.type }}, and a Job
      cannot autoscale. Set {{ $.path }}.autoscaling.type to none, and choose the number of pods
      with {{ $.path }}.completions
  {{- else if and (eq $scaling.type "hpa") (not $scaling.hpa.metrics) (not $cpuRequest) }}
    - {{ $.path }}.autoscaling.type is hpa and scales on a percentage of
      {{ $.path }}.resources.requests.cpu, which is not set: set it, or
      {{ $.path }}.autoscaling.hpa.metrics
  {{- else if and (eq $scaling.type "keda") (eq .role "producer") }}
    - {{ $.path }}.autoscaling.type is keda, which scales only consumers: set
      {{ $.path }}.autoscaling.type to hpa or none
  {{- else if eq $scaling.type "keda" }}
    {{- $hasConnection := and $scaling.keda.authentication $scaling.keda.managementUrl }}
    {{- if not (or $root.facts.hasReconciler $hasConnection) }}
      - {{ $.path }}.autoscaling.type is keda, and broker.enabled is false: set
        {{ $.path }}.autoscaling.keda.authentication and {{ $.path }}.autoscaling.keda.managementUrl
        so that KEDA can query the external broker
    {{- else if $scaling.keda.managementUrl }}
      {{- /* A pattern in the schema would make Helm print the URL, and with it a password. */}}
      {{- if not (regexMatch `^https?://[^@/?#\s]+(/[^@?#\s]*)?$` $scaling.keda.managementUrl) }}
        - {{ $.path }}.autoscaling.keda.managementUrl is not of the form https://host:15671/vhost. If
          the URL has credentials, remove them. To give KEDA credentials of your own, name a
          TriggerAuthentication in {{ $.path }}.autoscaling.keda.authentication. Write an @ in the
          virtual host as %40
      {{- end }}
    {{- else if and $root.facts.isShared (not $root.Values.externalBroker.url) }}
      - {{ $.path }}.autoscaling.type is keda, which needs the virtual host, but that is only in a
        Secret: set externalBroker.url to the address without the login
    {{- else if and $root.facts.isShared $root.Values.externalBroker.tls.serverName }}
      - {{ $.path }}.autoscaling.type is keda, and externalBroker.tls.serverName is set, which KEDA
        has no setting for: set {{ $.path }}.autoscaling.keda.managementUrl to a URL with that
        hostname and the virtual host
    {{- else if $root.facts.tls.serverName }}
      - {{ $.path }}.autoscaling.type is keda, and broker.tls.serverName is
        {{ $root.facts.tls.serverName }}, which KEDA has no setting for: set
        {{ $.path }}.autoscaling.keda.managementUrl to a URL with that hostname and the virtual host
    {{- end }}

    {{- range .queues }}
      {{- if contains " " . }}
        - {{ $.path }}.autoscaling.type is keda, but the queue {{ . }} has a space in its name,
          which KEDA cannot query: rename the queue
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}
