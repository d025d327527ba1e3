{{- define "rabbitmq-workers.checks.workers" -}}
{{- range list "producer" "consumer" "workerDefaults" }}
{{- if hasKey (get $.Values .) "role" }}
- {{ . }}.role is set, but only entries of workers have a role: remove it, or add an entry to workers
{{- end }}
{{- end }}
{{- range $worker := .facts.workers }}
{{- range $about := list "ownKeys" "framework" "workerName" "workerQueues" "workerMounts" "disruptionBudget" "user" "secondUrl" .role "autoscaling" }}
{{- include (printf "rabbitmq-workers.checks.%s" $about) $worker | replace "$worker" $worker.path }}
{{- end }}
{{- end }}
{{- include "rabbitmq-workers.checks.schedules" . }}
{{- if not (or .facts.hasReconciler .facts.workers) }}
- broker.enabled, producer.enabled and consumer.enabled are all false, and no entry in workers is enabled: there is nothing to install
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.schedules" -}}
{{- $keys := dict }}
{{- range $key, $schedule := .Values.schedules }}
{{- $name := include "rabbitmq-workers.schedule.name" (list $ $key) }}
{{- if not (regexMatch "^[-_]*[A-Za-z0-9][-\\w]*$" $key) }}
- schedules.{{ $key }}: use a name of letters, digits, dashes and underscores
{{- else if hasKey $keys $name }}
- schedules.{{ $key }} and schedules.{{ get $keys $name }} would both be the CronJob {{ $name }}: rename one
{{- else if not (and .schedule .queue) }}
- schedules.{{ $key }} needs both a schedule and a queue: add the missing one, or set schedules.{{ $key }} to null
{{- else if not (hasKey $.facts.consumers .queue) }}
- schedules.{{ $key }}.queue is {{ .queue }}, which no enabled consumer has in its queues: correct it, or set schedules.{{ $key }} to null
{{- if ne (len $.facts.workers) (len $.facts.frameworkWorkers) }}. Consumers with framework none don't count{{ end }}
{{- end }}
{{- $_ := set $keys $name $key }}
{{- end }}
{{- end -}}

{{/* The checks below take one worker. The caller replaces $worker with its values path. Usage: SCOPE */}}
{{- define "rabbitmq-workers.checks.ownKeys" -}}
{{- $otherRole := eq .role "consumer" | ternary "producer" "consumer" }}
{{- range include "rabbitmq-workers.worker.roleKeys" $otherRole | splitList " " }}
{{- if and (eq . "queue") (hasKey $.own .) }}
- $worker.queue is set, but a consumer takes a list: replace it with $worker.queues: [{{ $.own.queue }}]
{{- else if hasKey $.own . }}
- $worker.{{ . }} is set, but only a {{ $otherRole }} has that value: remove it
{{- end }}
{{- end }}
{{- range $key, $_ := pick .own "code" "packageIndex" "checkCode" }}
- $worker.{{ $key }} is set, but all workers share that value: move it to workerDefaults.{{ $key }}
{{- end }}
{{- /* The built-in defaults would acknowledge real messages, publish Hello World, or use a queue that nobody else does. */}}
{{- $builtIn := dict "handler" "rabbitmq_workers.handlers:log_message" "queues" (list "test") "source" "counter" "queue" "test" }}
{{- range $key, $value := pick .values "handler" "queues" "source" "queue" }}
{{- $notInherited := get (get $.root.Values $.role) $key }}
{{- $fallsBack := and (not (hasKey $.own $key)) (deepEqual $value (get $builtIn $key)) }}
{{- $isRead := or $.hasFramework (hasPrefix "queue" $key) }}
{{- if and $isRead $fallsBack $notInherited (not (deepEqual $value $notInherited)) }}
- $worker.{{ $key }} is not set, and workers don't inherit {{ $.role }}.{{ $key }}, {{ $notInherited }}: set $worker.{{ $key }} or workerDefaults.{{ $key }}
{{- end }}
{{- end }}
{{- with .own.image }}
{{- if not .repository }}
- $worker.image is set without $worker.image.repository: set it, or use workerDefaults.image to change the image of all workers
{{- else if not (or .tag .digest) }}
- $worker.image.repository is {{ .repository }}, without $worker.image.tag or $worker.image.digest: set one of them
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.workerName" -}}
{{- $name := include "rabbitmq-workers.componentName" . }}
{{- if .isJob }}{{ $name = printf "%s-12345678" $name }}{{ end }}
{{- if ne .path .component }}
{{- if not (regexMatch "^[a-z]([-a-z0-9]*[a-z0-9])?$" .component) }}
- $worker: use a name of lower-case letters, digits and dashes that begins with a letter and does not end with a dash
{{- else if regexMatch "^(producer|consumer|test|code-check|worker-code|worker-installer|scaler|schedule|reconciler|await|doctor|guard|preflight|workers-dashboard|broker.*)$" .component }}
- $worker: {{ quote $name }} is reserved for the chart's own objects: choose another name
{{- end }}
{{- end }}
{{- if gt (len $name) 63 }}
- $worker: {{ $name }} has {{ len $name }} characters, but the limit is 63: shorten the name or set fullnameOverride
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.workerQueues" -}}
{{- range .queues }}
{{- $path := eq $.role "producer" | ternary "queue is" "queues has" }}
{{- if hasPrefix "amq." . }}
- $worker.{{ $path }} {{ . }}: names that begin with amq. are reserved by RabbitMQ
{{- else if and $.root.Values.tests.enabled (eq . $.root.facts.testQueue) }}
- $worker.{{ $path }} {{ . }}, which is tests.queue: `helm test` would take your messages; give it a queue of its own
{{- end }}
{{- end }}
{{- range .queues }}{{ include "rabbitmq-workers.checks.vhost" (dict "worker" $ "queue" .) }}{{ end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.workerMounts" -}}
{{- if or .values.extraVolumes .values.extraVolumeMounts }}
{{- $template := include "rabbitmq-workers.worker.template" . | fromYaml }}
{{- with $template.spec }}
{{- include "rabbitmq-workers.checks.mounts" (dict "pod" . "claims" list) }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Reports a budget that is invalid or blocks every drain. */}}
{{- define "rabbitmq-workers.checks.disruptionBudget" -}}
{{- $replicas := eq .values.autoscaling.type "none" | ternary (int .values.replicas) 0 }}
{{- with .values.podDisruptionBudget }}
{{- if .enabled }}
{{- $minAvailable := toString .minAvailable }}
{{- if not (or $minAvailable (toString .maxUnavailable)) }}
- $worker.podDisruptionBudget.minAvailable and $worker.podDisruptionBudget.maxUnavailable are both empty: set one of them
{{- else if eq $minAvailable "100%" }}
- $worker.podDisruptionBudget.minAvailable is 100%: this blocks node drains; lower it
{{- else if and $replicas (regexMatch "^[0-9]+$" $minAvailable) (ge (int $minAvailable) $replicas) }}
- $worker.podDisruptionBudget.minAvailable is {{ $minAvailable }}, with $worker.replicas {{ $replicas }}: this blocks node drains; lower it or add replicas
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* A worker has one URL, so all its queues share a virtual host. Usage: dict "worker" SCOPE "queue" NAME */}}
{{- define "rabbitmq-workers.checks.vhost" -}}
{{- $vhost := .worker.vhost }}
{{- $root := .worker.root.Values }}
{{- $own := .worker.values }}
{{- if $root.broker.enabled }}
{{- $other := get .worker.root.facts.queueVhosts .queue }}
{{- $described := dig .queue "vhost" $other $root.queues }}
{{- if not (has $vhost (prepend $root.vhosts "/")) }}
{{- if $own.vhost }}
- $worker.vhost is {{ $vhost }}, which is not in vhosts: add it there
{{- end }}
{{- else if or (ne $vhost $other) (ne $vhost $described) }}
- $worker.vhost is {{ $vhost }}, but its queue {{ .queue }} is in the virtual host {{ ne $vhost $other | ternary $other $described }}, according to queues or another worker: use the same virtual host, or rename the queue
{{- end }}
{{- else if and $own.vhost (not (or $root.externalBroker.url $own.existingSecret)) }}
- $worker.vhost is {{ $own.vhost }}, but the URL comes from externalBroker.existingSecret: put the virtual host in that URL, or set externalBroker.url
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.producer" -}}
{{- $body := include "rabbitmq-workers.bytes" .values.maxBody | int64 }}
{{- with .root.Values.broker }}
{{- if and .enabled (gt $body 16777216) (not (contains "max_message_size" (print .extraConfig .advancedConfig))) }}
- $worker.maxBody is {{ include "rabbitmq-workers.text" $.values.maxBody }}, but the broker accepts at most 16Mi: add `max_message_size = {{ $body }}` to broker.extraConfig
{{- end }}
{{- end }}
{{- with .values }}
{{- if eq .autoscaling.type "keda" }}
- $worker.autoscaling.type is keda, which scales only consumers: set $worker.autoscaling.type to hpa or none
{{- end }}
{{- if $.isJob }}
{{- if and $.hasFramework (eq .source "counter") }}
- $worker.kind is Job, but $worker.source is counter, which never ends: use Deployment, or a finite source
{{- end }}
{{- if ne .autoscaling.type "none" }}
- $worker.kind is Job, but $worker.autoscaling.type is {{ .autoscaling.type }}: a Job cannot autoscale; set $worker.replicas instead
{{- end }}
{{- if .podDisruptionBudget.enabled }}
- $worker.kind is Job, but $worker.podDisruptionBudget.enabled is true: disable the budget, or use Deployment
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.consumer" -}}
{{- with and .hasFramework .values }}
{{- range $queue := $.queues }}
{{- include "rabbitmq-workers.checks.consumedQueue" (dict "worker" $ "name" $queue) }}
{{- end }}
{{- if and .prefetch (lt (int .prefetch) (int .concurrency)) }}
- $worker.prefetch is {{ .prefetch }}, less than $worker.concurrency, {{ .concurrency }}: some handlers would never get a message; raise prefetch, or set it to 0
{{- end }}
{{- if and .prefetch (lt (int .prefetch) (int .batch)) }}
- $worker.batch is {{ .batch }}, more than $worker.prefetch, {{ .prefetch }}: a batch could never fill; raise prefetch, or set it to 0
{{- end }}
{{- end }}
{{- end -}}

{{/* Checks a worker's HPA or KEDA settings. */}}
{{- define "rabbitmq-workers.checks.autoscaling" -}}
{{- $root := .root }}
{{- with .values.autoscaling }}
{{- if ne .type "none" }}
{{- if gt (int .minReplicas) (int .maxReplicas) }}
- $worker.autoscaling.minReplicas is {{ .minReplicas }}, more than $worker.autoscaling.maxReplicas, {{ .maxReplicas }}
{{- end }}
{{- end }}
{{- if eq .type "hpa" }}
{{- if eq (int .minReplicas) 0 }}
- $worker.autoscaling.minReplicas is 0, with $worker.autoscaling.type hpa: an HPA cannot scale to zero; use 1, or keda
{{- end }}
{{- if not (or .hpa.metrics (dig "requests" "cpu" "" ($.values.resources | default dict))) }}
- $worker.autoscaling.type is hpa and scales on a percentage of $worker.resources.requests.cpu, which is not set: set it, or $worker.autoscaling.hpa.metrics
{{- end }}
{{- else if eq .type "keda" }}
{{- $keda := .keda }}
{{- range $key := $root.facts.hasReconciler | ternary list (list "authentication" "managementUrl") }}
{{- if not (get $keda $key) }}
- $worker.autoscaling.type is keda, and broker.enabled is false: set $worker.autoscaling.keda.{{ $key }} so that KEDA can query the external broker
{{- end }}
{{- end }}
{{- if and $root.facts.isShared (not (or .keda.managementUrl $root.Values.externalBroker.url)) }}
- $worker.autoscaling.type is keda, which needs the virtual host, but that is only in a Secret: set externalBroker.url to the address without the login
{{- end }}
{{- if and $root.facts.isShared $root.Values.externalBroker.tls.serverName (not .keda.managementUrl) }}
- $worker.autoscaling.type is keda, and externalBroker.tls.serverName is set, which KEDA has no setting for: set $worker.autoscaling.keda.managementUrl to a URL with that hostname and the virtual host
{{- end }}
{{- if and $root.facts.tls.serverName (not .keda.managementUrl) }}
- $worker.autoscaling.type is keda, and broker.tls.serverName is {{ $root.facts.tls.serverName }}, which KEDA has no setting for: set $worker.autoscaling.keda.managementUrl to a URL with that hostname
{{- end }}
{{- range $.queues }}
{{- if contains " " . }}
- $worker.autoscaling.type is keda, but the queue {{ . }} has a space in its name, which KEDA cannot query: rename the queue
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
