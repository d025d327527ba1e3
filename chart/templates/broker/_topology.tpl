{{/*
Sets `.facts.topology`, the definitions that the chart declares so that workers need no configure permission, and
`.facts.policies`, those from `policies`. Limits go into policies, because queue arguments are immutable.
The steps for a queue take: dict "root" $ "name" NAME "queue" (an entry of `queues`)
*/}}
{{- define "rabbitmq-workers.facts.topology" -}}
{{- $_ := set .facts "topology" dict -}}
{{- range $name, $queue := .facts.queues -}}
{{- $scope := dict "root" $ "name" $name "queue" $queue -}}
{{- include "rabbitmq-workers.topology.addQueue" $scope -}}
{{- if include "rabbitmq-workers.topology.ownDeadLetters" $queue -}}
{{- include "rabbitmq-workers.topology.addDeadLetterQueue" $scope -}}
{{- end -}}
{{- include "rabbitmq-workers.topology.addQueuePolicy" $scope -}}
{{- end -}}
{{- range $name, $exchange := .Values.exchanges -}}
{{- include "rabbitmq-workers.topology.addExchange" (dict "root" $ "name" $name "exchange" $exchange) -}}
{{- end -}}
{{- range .Values.bindings -}}
{{- include "rabbitmq-workers.topology.addBinding" (dict "root" $ "binding" .) -}}
{{- end -}}
{{- include "rabbitmq-workers.facts.policies" . -}}
{{- end -}}

{{/* Appends a definition to `.facts.topology`. Usage: dict "root" $ "to" "queues" "definition" MAP */}}
{{- define "rabbitmq-workers.topology.add" -}}
{{- $topology := .root.facts.topology -}}
{{- $_ := set $topology .to (append (get $topology .to | default list) .definition) -}}
{{- end -}}

{{- define "rabbitmq-workers.topology.addQueue" -}}
{{- $type := .queue.type | default "quorum" -}}
{{- include "rabbitmq-workers.topology.add" (dict "root" .root "to" "queues" "definition" (dict
      "name" .name
      "vhost" (.queue.vhost | default "/")
      "durable" true
      "auto_delete" false
      "arguments" (merge (dict "x-queue-type" $type) (.queue.arguments | default dict)))) -}}
{{- end -}}

{{- define "rabbitmq-workers.topology.addQueuePolicy" -}}
{{- $definition := dict -}}
{{- $scope := dict "root" .root "name" .name "queue" .queue "into" $definition -}}
{{- include "rabbitmq-workers.topology.limits" $scope -}}
{{- include "rabbitmq-workers.topology.deadLetters" $scope -}}
{{- include "rabbitmq-workers.retries.policy" $scope -}}
{{- if $definition -}}
{{- $appliesTo := dict "quorum" "quorum_queues" "classic" "classic_queues" "stream" "streams" -}}
{{- include "rabbitmq-workers.topology.add" (dict "root" .root "to" "policies" "definition" (dict
      "name" .name
      "vhost" (.queue.vhost | default "/")
      "pattern" (printf "^%s$" (regexQuoteMeta .name))
      "apply-to" (get $appliesTo (.queue.type | default "quorum"))
      "priority" 0
      "definition" $definition)) -}}
{{- end -}}
{{- end -}}

{{/*
Adds the queue NAME.dead, behind an exchange of that name. Dead letters keep their delivery count, so any limit would drop
them. The argument survives other policies; the policy covers queues that were declared without the argument.
*/}}
{{- define "rabbitmq-workers.topology.addDeadLetterQueue" -}}
{{- $name := printf "%s.dead" .name -}}
{{- $vhost := .queue.vhost | default "/" -}}
{{- $queue := dict "vhost" $vhost -}}
{{- /* RabbitMQ 3 has no limit by default, and no -1. */ -}}
{{- if not (include "rabbitmq-workers.broker.isBefore" (dict "root" .root "version" "4.0")) -}}
{{- $queue = dict "vhost" $vhost "deliveryLimit" -1 "arguments" (dict "x-delivery-limit" -1) -}}
{{- end -}}
{{- $scope := dict "root" .root "name" $name "queue" $queue -}}
{{- include "rabbitmq-workers.topology.addQueue" $scope -}}
{{- include "rabbitmq-workers.topology.addQueuePolicy" $scope -}}
{{- include "rabbitmq-workers.topology.addExchange" (dict
      "root" .root "name" $name "exchange" (dict "vhost" $vhost "type" "fanout")) -}}
{{- include "rabbitmq-workers.topology.addBinding" (dict
      "root" .root "binding" (dict "vhost" $vhost "source" $name "destination" $name)) -}}
{{- end -}}

{{/* Usage: dict "root" $ "name" NAME "exchange" (an entry of `exchanges`) */}}
{{- define "rabbitmq-workers.topology.addExchange" -}}
{{- include "rabbitmq-workers.topology.add" (dict "root" .root "to" "exchanges" "definition" (dict
      "name" .name
      "vhost" (.exchange.vhost | default "/")
      "type" (.exchange.type | default "direct")
      "durable" true
      "auto_delete" false
      "internal" false
      "arguments" (.exchange.arguments | default dict))) -}}
{{- end -}}

{{/* Usage: dict "root" $ "binding" (an entry of `bindings`) */}}
{{- define "rabbitmq-workers.topology.addBinding" -}}
{{- include "rabbitmq-workers.topology.add" (dict "root" .root "to" "bindings" "definition" (dict
      "source" .binding.source
      "vhost" (.binding.vhost | default "/")
      "destination" .binding.destination
      "destination_type" (.binding.destinationType | default "queue")
      "routing_key" (.binding.routingKey | default "")
      "arguments" (.binding.arguments | default dict))) -}}
{{- end -}}

{{- define "rabbitmq-workers.facts.policies" -}}
{{- $policies := list -}}
{{- range $name, $policy := .Values.policies -}}
{{- /* RabbitMQ breaks ties arbitrarily, so shift priorities of 0 or less below the chart's policies. */ -}}
{{- $priority := int $policy.priority -}}
{{- if le $priority 0 }}{{ $priority = sub $priority 1 }}{{ end -}}
{{- $policies = append $policies (dict
      "name" $name
      "vhost" ($policy.vhost | default "/")
      "pattern" $policy.pattern
      "apply-to" ($policy.applyTo | default "all")
      "priority" $priority
      "definition" $policy.definition) -}}
{{- end -}}
{{- $_ := set .facts "policies" $policies -}}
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
{{- $deadLetter := .queue.deadLetter | default dict -}}
{{- if or $deadLetter.enabled $deadLetter.exchange $deadLetter.queue -}}
{{- $exchange := $deadLetter.exchange | default "" -}}
{{- if include "rabbitmq-workers.topology.ownDeadLetters" .queue }}{{ $exchange = printf "%s.dead" .name }}{{ end -}}
{{- $overflow := .queue.overflow | default "reject-publish" -}}
{{- $_ := set .into "dead-letter-exchange" $exchange -}}
{{- $_ := set .into "overflow" $overflow -}}
{{- with $deadLetter.queue | default $deadLetter.routingKey -}}
{{- $_ := set $.into "dead-letter-routing-key" . -}}
{{- end -}}
{{- if and (eq (.queue.type | default "quorum") "quorum") (eq $overflow "reject-publish") -}}
{{- $_ := set .into "dead-letter-strategy" "at-least-once" -}}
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
{{- $queue := dict "vhost" $vhost -}}
{{- if or (eq $type "quorum") (and (eq $type "classic") (hasKey $.facts.consumers $name)) -}}
{{- $queue = merge $queue (omit $.Values.queue "name") -}}
{{- end -}}
{{- $_ := set $queues $name $queue -}}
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
