{{/*
What happens to a message that fails. The broker delays it, and the worker counts its retries and dead-letters it. A
worker can't read a queue's policy, so both the policy and the worker's variables come from here.
*/}}

{{/* Sets `.facts.consumers`, the consumers of each queue by its name. */}}
{{- define "rabbitmq-workers.facts.consumers" -}}
{{- $consumers := dict -}}
{{- range $worker := .facts.workers -}}
{{- if eq .role "consumer" -}}
{{- range .queues }}{{ $_ := set $consumers . (append (get $consumers . | default list) $worker) }}{{ end -}}
{{- end -}}
{{- end -}}
{{- $_ := set .facts "consumers" $consumers -}}
{{- end -}}

{{/*
Settles `retry` and `deliveryLimit` in `.facts.queues`, and adds one of these to a queue whose retries wait:
  delaysRetries   true, if the queue delays them itself
  retryQueue      NAME.retry, if they wait there
*/}}
{{- define "rabbitmq-workers.facts.retries" -}}
{{- range $name, $queue := .facts.queues -}}
{{- if $queue.retry -}}
{{- $scope := dict "root" $ "name" $name "queue" $queue -}}
{{- include "rabbitmq-workers.retries.keepOrder" $scope -}}
{{- include "rabbitmq-workers.retries.adoptArguments" $queue -}}
{{- include "rabbitmq-workers.retries.chooseDelay" $scope -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Prints "true" for a queue with a single active consumer. Usage: an entry of `queues` */}}
{{- define "rabbitmq-workers.retries.isSingleActive" -}}
{{- if eq (dig "arguments" "x-single-active-consumer" false . | toJson) "true" }}true{{ end -}}
{{- end -}}

{{/* Later messages overtake a delayed one, so a single-active queue must ask for delays. Usage: dict "root" "name" "queue" */}}
{{- define "rabbitmq-workers.retries.keepOrder" -}}
{{- $ownType := dig .name "retry" "type" "" .root.Values.queues -}}
{{- if and (include "rabbitmq-workers.retries.isSingleActive" .queue) (not $ownType) -}}
{{- $_ := set .queue.retry "type" "disabled" -}}
{{- end -}}
{{- end -}}

{{/*
Lets a queue's arguments override its values. Given both, RabbitMQ takes the policy's retry type and the lower of two
numbers, so the policy has to repeat the arguments. Usage: an entry of `queues`
*/}}
{{- define "rabbitmq-workers.retries.adoptArguments" -}}
{{- $arguments := .arguments | default dict -}}
{{- $minDelay := get $arguments "x-delayed-retry-min" -}}
{{- $_ := set . "retry" (dict
      "type" (get $arguments "x-delayed-retry-type" | default .retry.type)
      "minDelay" (coalesce $minDelay .retry.minDelay)
      "maxDelay" (coalesce (get $arguments "x-delayed-retry-max") $minDelay .retry.maxDelay)) -}}
{{- if hasKey $arguments "x-delivery-limit" -}}
{{- $_ := set . "deliveryLimit" (get $arguments "x-delivery-limit") -}}
{{- end -}}
{{- end -}}

{{/* Only quorum queues delay retries, and only since RabbitMQ 4.3. Usage: dict "root" "name" "queue" */}}
{{- define "rabbitmq-workers.retries.chooseDelay" -}}
{{- $isQuorum := eq (.queue.type | default "quorum") "quorum" -}}
{{- $isOld := include "rabbitmq-workers.broker.isBefore" (dict "root" .root "version" "4.3") -}}
{{- $needsRetryQueue := false -}}
{{- range get .root.facts.consumers .name | default list -}}
{{- if not .values.retryQueue }}{{ $needsRetryQueue = true }}{{ end -}}
{{- end -}}
{{- if ne .queue.retry.type "disabled" -}}
{{- if and $isQuorum (not $isOld) -}}
{{- $_ := set .queue "delaysRetries" true -}}
{{- else if $needsRetryQueue -}}
{{- include "rabbitmq-workers.retries.addRetryQueue" . -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Describes NAME.retry, where messages expire and go back to NAME. Usage: dict "root" "name" "queue" */}}
{{- define "rabbitmq-workers.retries.addRetryQueue" -}}
{{- $name := printf "%s.retry" .name -}}
{{- $_ := set .queue "retryQueue" $name -}}
{{- /* The checks report a name that is taken. */ -}}
{{- if not (hasKey .root.facts.queues $name) -}}
{{- $_ := set .root.facts.queues $name (dict
      "type" "quorum"
      "vhost" .queue.vhost
      "messageTtlSeconds" (divf (include "rabbitmq-workers.retries.meanDelay" .queue) 1000)
      "deadLetter" (dict "queue" .name)) -}}
{{- end -}}
{{- end -}}

{{/*
Prints the mean of a queue's delays in milliseconds. A retry queue has one delay for all retries, and with the mean they
last equally long. Without a number of retries, it takes the first 20. Usage: an entry of `queues`
*/}}
{{- define "rabbitmq-workers.retries.meanDelay" -}}
{{- $retries := int64 .deliveryLimit -}}
{{- if lt $retries 1 }}{{ $retries = 20 }}{{ end -}}
{{- $growing := min $retries (div .retry.maxDelay (max .retry.minDelay 1)) -}}
{{- $whileGrowing := div (mul .retry.minDelay $growing (add1 $growing)) 2 -}}
{{- $atMaximum := mul .retry.maxDelay (sub $retries $growing) -}}
{{- div (add $whileGrowing $atMaximum) $retries -}}
{{- end -}}

{{/* Writes a queue's delivery limit and delays into a policy definition. Usage: dict "root" "name" "queue" "into" MAP */}}
{{- define "rabbitmq-workers.retries.policy" -}}
{{- if and (hasKey .queue "deliveryLimit") (eq (.queue.type | default "quorum") "quorum") -}}
{{- $limit := int64 .queue.deliveryLimit -}}
{{- if lt $limit 0 -}}
{{- /* RabbitMQ 3 has no limit by default, and refuses -1. */ -}}
{{- if not (include "rabbitmq-workers.broker.isBefore" (dict "root" .root "version" "4.0")) -}}
{{- $_ := set .into "delivery-limit" -1 -}}
{{- end -}}
{{- else if hasKey .root.facts.consumers .name -}}
{{- /* The worker dead-letters first, with the cause. The broker catches messages that crash the worker. */ -}}
{{- $_ := set .into "delivery-limit" (add $limit 5) -}}
{{- else -}}
{{- $_ := set .into "delivery-limit" $limit -}}
{{- end -}}
{{- end -}}
{{- if .queue.delaysRetries -}}
{{- $_ := merge .into (dict
      "delayed-retry-type" .queue.retry.type
      "delayed-retry-min" .queue.retry.minDelay
      "delayed-retry-max" .queue.retry.maxDelay) -}}
{{- end -}}
{{- end -}}

{{/* Prints a consumer's variables for one queue's failed messages, as YAML. Usage: dict "worker" SCOPE "name" NAME */}}
{{- define "rabbitmq-workers.retries.variables" -}}
{{- $root := .worker.root }}
{{- if $root.Values.broker.enabled }}
{{- /* Only NAME.dead has no description. Its messages have nowhere else to go. */}}
{{- $queue := get $root.facts.queues .name | default (dict "deliveryLimit" -1) }}
MQ_RETRIES: {{ max $queue.deliveryLimit -1 }}
{{- if include "rabbitmq-workers.retries.isSingleActive" $queue }}
MQ_SINGLE_ACTIVE_CONSUMER: true
{{- end }}
{{- include "rabbitmq-workers.retries.delayVariables" (dict "worker" .worker "queue" $queue) }}
{{- include "rabbitmq-workers.retries.deadLetterVariables" (dict "root" $root "name" .name "queue" $queue) }}
{{- else if .worker.values.retryQueue }}
MQ_RETRIES: {{ int64 $root.Values.queueDefaults.deliveryLimit }}
MQ_RETRY_QUEUE: {{ toJson .worker.values.retryQueue }}
{{- end }}
{{- end -}}

{{/* Where a failed message waits, and how many seconds. Usage: dict "worker" SCOPE "queue" (an entry of `queues`) */}}
{{- define "rabbitmq-workers.retries.delayVariables" -}}
{{- $retryQueue := .worker.values.retryQueue | default .queue.retryQueue }}
{{- $retry := .queue.retry }}
{{- if $retryQueue }}
{{- $described := get .worker.root.facts.queues $retryQueue | default dict }}
{{- $argument := dig "arguments" "x-message-ttl" nil $described }}
{{- $limit := mulf ($described.messageTtlSeconds | default 0) 1000 | ceil }}
{{- $ttl := min (coalesce $argument $limit) (coalesce $limit $argument) }}
MQ_RETRY_QUEUE: {{ toJson $retryQueue }}
MQ_RETRY_DELAY: {{ divf $ttl 1000 }}
MQ_RETRY_MAX_DELAY: {{ divf $ttl 1000 }}
{{- else if $retry }}
{{- $delaysFailures := and .queue.delaysRetries (ne $retry.type "returned") }}
{{- if $delaysFailures }}
MQ_DELAYED_RETRY: true
{{- end }}
{{- /* On a single-active queue the worker itself waits, which keeps the order. */}}
{{- if or $delaysFailures (include "rabbitmq-workers.retries.isSingleActive" .queue) }}
MQ_RETRY_DELAY: {{ divf $retry.minDelay 1000 }}
MQ_RETRY_MAX_DELAY: {{ divf $retry.maxDelay 1000 }}
{{- else }}
MQ_RETRY_DELAY: 0
{{- end }}
{{- end }}
{{- end -}}

{{/* Where the broker would dead-letter to. Arguments override the policy. Usage: dict "root" "name" "queue" */}}
{{- define "rabbitmq-workers.retries.deadLetterVariables" -}}
{{- $policy := dict }}
{{- include "rabbitmq-workers.topology.deadLetters" (dict "name" .name "queue" .queue "into" $policy) }}
{{- $exchange := dig "arguments" "x-dead-letter-exchange" (get $policy "dead-letter-exchange") .queue }}
{{- $routingKey := dig "arguments" "x-dead-letter-routing-key" (get $policy "dead-letter-routing-key") .queue }}
{{- /* NAME.dead is an exchange and a queue, so a user who may read one and write to the other could unbind them. Copies go
       straight to the queue, unless the exchange has more destinations. */}}
{{- $isDirect := and (include "rabbitmq-workers.queue.hasDeadLetterQueue" .queue) (eq (toString $exchange) (printf "%s.dead" .name)) }}
{{- range .root.facts.bindings }}{{ if eq .source (toString $exchange) }}{{ $isDirect = false }}{{ end }}{{ end }}
{{- if $isDirect }}
{{- $routingKey = $exchange }}
{{- $exchange = "" }}
{{- end }}
{{- if $exchange }}
MQ_DEAD_LETTER_EXCHANGE: {{ toJson $exchange }}
{{- end }}
{{- /* The worker refuses to copy dead letters into the queue that it consumes. */}}
{{- if and $routingKey (or $exchange (ne (toString $routingKey) .name)) }}
MQ_DEAD_LETTER_ROUTING_KEY: {{ toJson $routingKey }}
{{- end }}
{{- end -}}
