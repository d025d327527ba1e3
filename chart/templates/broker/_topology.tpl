{{/*
Sets `.facts.topology`, the definitions that the broker imports so that workers need no configure permission. Limits go
into policies, because queue arguments are immutable. The user's policies go into `.facts.policies` and a separate file,
because one invalid policy aborts the import of its file.
*/}}
{{- define "rabbitmq-workers.facts.topology" -}}
{{- $queues := list -}}
{{- $exchanges := list -}}
{{- $bindings := list -}}
{{- $policies := list -}}
{{- $appliesTo := dict "quorum" "quorum_queues" "classic" "classic_queues" "stream" "streams" -}}
{{- range $name, $queue := .facts.queues -}}
{{- $type := .type | default "quorum" -}}
{{- $vhost := .vhost | default "/" -}}
{{- $arguments := merge (dict "x-queue-type" $type) (.arguments | default dict) -}}
{{- $queues = append $queues (dict "name" $name "vhost" $vhost "durable" true "auto_delete" false "arguments" $arguments) -}}
{{- $limits := dict -}}
{{- $scope := dict "root" $ "name" $name "queue" . "into" $limits -}}
{{- include "rabbitmq-workers.topology.limits" $scope -}}
{{- include "rabbitmq-workers.topology.deadLetters" $scope -}}
{{- include "rabbitmq-workers.retries.policy" $scope -}}
{{- if include "rabbitmq-workers.topology.ownDeadLetters" . -}}
{{- $dead := printf "%s.dead" $name -}}
{{- /* Dead letters keep their delivery count, so any limit would drop them. The argument survives other policies; the
       policy covers queues that were declared without the argument. RabbitMQ 3 has no limit by default, and no -1. */ -}}
{{- $arguments := dict "x-queue-type" "quorum" -}}
{{- if not (include "rabbitmq-workers.broker.isBefore" (dict "root" $ "version" "4.0")) -}}
{{- $_ := set $arguments "x-delivery-limit" -1 -}}
{{- $policies = append $policies (dict
      "name" $dead
      "vhost" $vhost
      "pattern" (printf "^%s$" (regexQuoteMeta $dead))
      "apply-to" "quorum_queues"
      "priority" 0
      "definition" (dict "delivery-limit" -1)) -}}
{{- end -}}
{{- $queues = append $queues (dict "name" $dead "vhost" $vhost "durable" true "auto_delete" false "arguments" $arguments) -}}
{{- $exchanges = append $exchanges (dict
      "name" $dead
      "vhost" $vhost
      "type" "fanout"
      "durable" true
      "auto_delete" false
      "internal" false
      "arguments" dict) -}}
{{- $bindings = append $bindings (dict
      "source" $dead
      "vhost" $vhost
      "destination" $dead
      "destination_type" "queue"
      "routing_key" ""
      "arguments" dict) -}}
{{- end -}}
{{- if $limits -}}
{{- $policies = append $policies (dict
      "name" $name
      "vhost" $vhost
      "pattern" (printf "^%s$" (regexQuoteMeta $name))
      "apply-to" (get $appliesTo $type)
      "priority" 0
      "definition" $limits) -}}
{{- end -}}
{{- end -}}
{{- range $name, $_ := .Values.exchanges -}}
{{- $exchanges = append $exchanges (dict
      "name" $name
      "vhost" (.vhost | default "/")
      "type" (.type | default "direct")
      "durable" true
      "auto_delete" false
      "internal" false
      "arguments" (.arguments | default dict)) -}}
{{- end -}}
{{- range .Values.bindings -}}
{{- $bindings = append $bindings (dict
      "source" .source
      "vhost" (.vhost | default "/")
      "destination" .destination
      "destination_type" (.destinationType | default "queue")
      "routing_key" (.routingKey | default "")
      "arguments" (.arguments | default dict)) -}}
{{- end -}}
{{- $given := list -}}
{{- range $name, $_ := .Values.policies -}}
{{- /* RabbitMQ breaks ties arbitrarily, so shift priorities of 0 or less below the chart's policies. */ -}}
{{- $priority := int .priority -}}
{{- $given = append $given (dict
      "name" $name
      "vhost" (.vhost | default "/")
      "pattern" .pattern
      "apply-to" (.applyTo | default "all")
      "priority" (gt $priority 0 | ternary $priority (sub $priority 1))
      "definition" .definition) -}}
{{- end -}}
{{- $_ := set .facts "policies" $given -}}
{{- $topology := dict -}}
{{- range $kind, $objects := dict "queues" $queues "exchanges" $exchanges "bindings" $bindings "policies" $policies -}}
{{- if $objects }}{{ $_ := set $topology $kind $objects }}{{ end -}}
{{- end -}}
{{- $_ := set .facts "topology" $topology -}}
{{- end -}}

{{/* Prints "true" if the queue dead-letters to NAME.dead. Usage: an entry of `queues` */}}
{{- define "rabbitmq-workers.topology.ownDeadLetters" -}}
{{- with .deadLetter -}}
{{- if and .enabled (not (or .exchange .queue)) -}}true{{- end -}}
{{- end -}}
{{- end -}}

{{/* Writes a queue's limits into a policy definition. Usage: dict "queue" (an entry of `queues`) "into" MAP */}}
{{- define "rabbitmq-workers.topology.limits" -}}
{{- $limits := .into -}}
{{- with $queue := .queue -}}
{{- range $key, $limit := dict
      "maxLength" "max-length"
      "messageTtl" "message-ttl"
      "overflow" "overflow"
      "maxAge" "max-age" -}}
{{- if hasKey $queue $key }}{{ $_ := set $limits $limit (get $queue $key) }}{{ end -}}
{{- end -}}
{{- with .maxLengthBytes }}{{ $_ := set $limits "max-length-bytes" (include "rabbitmq-workers.bytes" . | int64) }}{{ end -}}
{{- end -}}
{{- end -}}

{{/* Writes a queue's dead-lettering into a policy definition. Usage: dict "name" NAME "queue" (an entry of `queues`) "into" MAP */}}
{{- define "rabbitmq-workers.topology.deadLetters" -}}
{{- $limits := .into -}}
{{- with $queue := .queue -}}
{{- with .deadLetter -}}
{{- if or .enabled .exchange .queue -}}
{{- $overflow := $queue.overflow | default "reject-publish" -}}
{{- $_ := set $limits "overflow" $overflow -}}
{{- $_ := set $limits "dead-letter-exchange" (.exchange | default "") -}}
{{- if include "rabbitmq-workers.topology.ownDeadLetters" $queue -}}
{{- $_ := set $limits "dead-letter-exchange" (printf "%s.dead" $.name) -}}
{{- end -}}
{{- with .queue | default .routingKey }}{{ $_ := set $limits "dead-letter-routing-key" . }}{{ end -}}
{{- if and (eq ($queue.type | default "quorum") "quorum") (eq $overflow "reject-publish") -}}
{{- $_ := set $limits "dead-letter-strategy" "at-least-once" -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
Sets `.facts.queues`, every queue by name. A worker's quorum queue, and a consumer's classic queue, get defaults from
`queue` and overrides from `queues`. NAME.dead is left out even if a worker consumes it: it is declared along with NAME.
*/}}
{{- define "rabbitmq-workers.facts.queues" -}}
{{- $queues := dict -}}
{{- range $name, $vhost := .facts.queueVhosts -}}
{{- $type := dig $name "type" "quorum" $.Values.queues -}}
{{- $hasDefaults := or (eq $type "quorum") (and (eq $type "classic") (hasKey $.facts.consumers $name)) -}}
{{- $_ := set $queues $name (merge (dict "vhost" $vhost) ($hasDefaults | ternary (omit $.Values.queue "name") dict)) -}}
{{- end -}}
{{- if .Values.tests.enabled -}}
{{- $vhost := "" -}}
{{- with .facts.workers }}{{ $vhost = (first .).vhost }}{{ end -}}
{{- $_ := set $queues (include "rabbitmq-workers.testQueue" .) (dict "vhost" $vhost) -}}
{{- end -}}
{{- range $name, $queue := .Values.queues -}}
{{- if .retry }}{{ $_ := set $queues $name (merge (dict "retry" $.Values.queue.retry) (get $queues $name | default dict)) }}{{ end -}}
{{- end -}}
{{- /* Not `merge`, which treats false as unset. Each entry gets its own copy of the defaults. */ -}}
{{- $all := mergeOverwrite (deepCopy $queues) .Values.queues -}}
{{- $dead := dict -}}
{{- range $name := keys $all | sortAlpha -}}
{{- $queue := get $all $name -}}
{{- $vhost := $queue.vhost | default "/" -}}
{{- if and (hasKey $dead (printf "%s %s" $vhost $name)) (not (hasKey $.Values.queues $name)) -}}
{{- $_ := unset $all $name -}}
{{- else if include "rabbitmq-workers.topology.ownDeadLetters" $queue -}}
{{- $_ := set $dead (printf "%s %s.dead" $vhost $name) true -}}
{{- end -}}
{{- end -}}
{{- $_ := set .facts "queues" $all -}}
{{- end -}}
