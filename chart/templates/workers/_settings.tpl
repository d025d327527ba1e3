{{/* The options that a consumer and an entry of `queues` take, each with the value that means "not set". */}}
{{- define "rabbitmq-workers.worker.queueOptions" -}}
concurrency: 0
prefetch: 0
pool: threads
timeoutSeconds: 0
batch: 0
batchWaitSeconds: 0.1
retries: null
backoffSeconds: []
maxMessagesPerProcess: 0
{{- end -}}

{{/*
Prints the name of an option's environment variable, such as MQ_BATCH_WAIT for batchWaitSeconds.
Usage: KEY
*/}}
{{- define "rabbitmq-workers.worker.variable" -}}
  MQ_{{ trimSuffix "Seconds" . | snakecase | upper }}
{{- end -}}

{{/* The data of a worker's ConfigMap. toJson keeps large numbers from printing as 1e+06. Usage: SCOPE */}}
{{- define "rabbitmq-workers.worker.settings" -}}
{{- $values := .componentValues -}}
{{- if not .hasFramework -}}
MQ_QUEUE: {{ first .queues | quote }}
MQ_CH: {{ first .queues | quote }}
{{- else -}}
MQ_APP_ID: {{ quote .root.Release.Name }}
MQ_AUDIT: {{ quote .root.Values.audit }}
MQ_LOG_LEVEL: {{ quote $values.logLevel }}
MQ_LOG_FORMAT: {{ quote $values.logFormat }}
MQ_TRACE: {{ quote $values.trace }}
MQ_HEALTH_PORT: "8080"
{{- /* Leaves 5 seconds for a clean exit. */}}
MQ_SHUTDOWN_TIMEOUT: {{ sub $values.terminationGracePeriodSeconds 5 | quote }}
MQ_SECRETS_DIR: /run/secrets/rabbitmq
MQ_HEARTBEAT: {{ toJson $values.heartbeatSeconds | quote }}
MQ_CONNECT_TIMEOUT: {{ toJson $values.connectTimeoutSeconds | quote }}
{{- /*
Retry refused credentials for long enough to outlast a password rotation, which reaches brokers and
workers at different times.
*/}}
MQ_REFUSAL_GRACE: "180"
{{- if eq .role "producer" }}
MQ_RATE: {{ toJson $values.rate | quote }}
MQ_MAX_UNCONFIRMED: {{ toJson $values.maxUnconfirmed | quote }}
MQ_MAX_BODY: {{ include "rabbitmq-workers.bytes" $values.maxBody | quote }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
The variables that must fit a worker's code, as YAML. They go into the pod's `env`, because all
revisions share the ConfigMap: after a failed upgrade, old pods would restart with the new handler.
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.worker.codeSettings" -}}
{{- $values := .componentValues -}}
{{- /* `workers wait` waits for this queue. */}}
{{- if eq (len .queues) 1 }}
MQ_QUEUE: {{ first .queues | quote }}
{{- end }}

{{- if eq .role "producer" }}
{{- with $values.source }}
MQ_SOURCE: {{ quote . }}
{{- end }}
{{- if not .isJob }}
MQ_HINT_KIND: Deployment
{{- end }}
{{- else }}
{{- $queues := dict }}
{{- range .queues }}
  {{- $_ := set $queues . (include "rabbitmq-workers.worker.queueEntry" (dict "worker" $ "name" .) | fromJson) }}
{{- end }}
MQ_QUEUES: {{ toJson $queues | quote }}
MQ_HANDLER: {{ quote $values.handler }}
{{- range $key, $default := include "rabbitmq-workers.worker.queueOptions" . | fromYaml }}
{{- $value := dig $key $default $values | toJson }}
{{- if ne $value (toJson $default) }}
{{ include "rabbitmq-workers.worker.variable" $key }}: {{ trimAll `"[]` $value | quote }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
Prints a queue's entry in MQ_QUEUES as JSON. Its settings override those of the handler's decorator.
Usage: dict "worker" SCOPE "name" NAME
*/}}
{{- define "rabbitmq-workers.worker.queueEntry" -}}
  {{- $root := .worker.root -}}
  {{- $entry := dict -}}
  {{- if $root.facts.hasReconciler -}}
    {{- /* The reconciler creates the queues for failed messages, even with `adopt: false`. */ -}}
    {{- $_ := set $entry "MQ_HINT_DEAD_LETTERS" "provided" -}}
    {{- if dig .name "adopt" true $root.Values.queues -}}
      {{- $_ := set $entry "MQ_INSPECT_QUEUE" false -}}
      {{- with get $root.facts.queues .name -}}
        {{- $_ := set $entry "MQ_HINT_DEAD_LETTERS" (include "rabbitmq-workers.worker.deadLetterHint" .) -}}
      {{- end -}}
    {{- end -}}

    {{- $target := include "rabbitmq-workers.worker.deadLetterTarget" (dict "root" $root "name" .name) | fromJson -}}
    {{- with $target.exchange -}}
      {{- $_ := set $entry "MQ_DEAD_LETTER_EXCHANGE" . -}}
    {{- end -}}
    {{- with $target.routingKey -}}
      {{- $_ := set $entry "MQ_DEAD_LETTER_ROUTING_KEY" . -}}
    {{- end -}}

    {{- $singleActive := dig .name "arguments" "x-single-active-consumer" false $root.facts.queues -}}
    {{- if eq (toJson $singleActive) "true" -}}
      {{- $_ := set $entry "MQ_SINGLE_ACTIVE_CONSUMER" true -}}
    {{- end -}}

    {{- /*
    The only consumed queue that `.facts.queues` lacks is a dead-letter queue, NAME.dead. Retry its
    messages forever, because they have nowhere else to go.
    */ -}}
    {{- if not (hasKey $root.facts.queues .name) -}}
      {{- $_ := set $entry "MQ_RETRIES" -1 -}}
    {{- end -}}
  {{- end -}}

  {{- /*
  A variable in the worker's `env` wins over what the chart derived above. Users need that when they
  have replaced the queue's policy with their own.
  */ -}}
  {{- range $variable, $_ := .worker.componentValues.env -}}
    {{- $_ := unset $entry $variable -}}
  {{- end -}}

  {{- $queue := get $root.Values.queues .name | default dict -}}
  {{- range $key, $_ := include "rabbitmq-workers.worker.queueOptions" . | fromYaml -}}
    {{- if hasKey $queue $key -}}
      {{- $_ := set $entry (include "rabbitmq-workers.worker.variable" $key) (get $queue $key) -}}
    {{- end -}}
  {{- end -}}
  {{- toJson $entry -}}
{{- end -}}

{{/*
Prints "policy" if a queue dead-letters, and "off" if the user has turned that off. Without this
hint, a consumer rejects no message during an alarm.
Usage: an entry of `.facts.queues`
*/}}
{{- define "rabbitmq-workers.worker.deadLetterHint" -}}
  {{- $deadLetter := .deadLetter | default dict -}}
  {{- $hasArgument := hasKey (.arguments | default dict) "x-dead-letter-exchange" -}}
  {{- or $deadLetter.enabled $deadLetter.exchange $deadLetter.queue $hasArgument | empty | ternary "off" "policy" -}}
{{- end -}}

{{/*
Prints a queue's dead-letter target as JSON: {exchange, routingKey}. A consumer publishes failed
messages itself, with the error attached, and must send them where the broker would. The result is
empty if the target is the queue NAME.dead, which is the consumer's default.
Usage: dict "root" $ "name" NAME
*/}}
{{- define "rabbitmq-workers.worker.deadLetterTarget" -}}
  {{- $queue := get .root.facts.queues .name | default dict -}}
  {{- $deadLetter := $queue.deadLetter | default dict -}}
  {{- $dead := printf "%s.dead" .name -}}
  {{- $hasDeadLetterQueue := include "rabbitmq-workers.queue.hasDeadLetterQueue" $queue -}}

  {{- $exchange := $hasDeadLetterQueue | empty | ternary ($deadLetter.exchange | default "") $dead -}}
  {{- $routingKey := $deadLetter.queue | default "" -}}
  {{- if $exchange -}}
    {{- $routingKey = $deadLetter.routingKey | default "" -}}
  {{- end -}}
  {{- $exchange = dig "arguments" "x-dead-letter-exchange" $exchange $queue | toString -}}
  {{- $routingKey = dig "arguments" "x-dead-letter-routing-key" $routingKey $queue | toString -}}

  {{- /*
  Publish straight to the queue NAME.dead, unless the exchange of that name has other bindings.
  Using the exchange takes write permission on NAME.dead. The worker already has read permission on
  that name, and both together would let it unbind the queue from the exchange.
  */ -}}
  {{- $isDefault := and $hasDeadLetterQueue (eq $exchange $dead) -}}
  {{- range .root.facts.bindings -}}
    {{- if eq .source $exchange -}}
      {{- $isDefault = false -}}
    {{- end -}}
  {{- end -}}

  {{- $target := dict -}}
  {{- if and $exchange (not $isDefault) -}}
    {{- $target = dict "exchange" $exchange "routingKey" $routingKey -}}
  {{- else if not (or $exchange (has $routingKey (list "" $dead .name))) -}}
    {{- /* The condition excludes the queue itself, which the worker would refuse as a target. */ -}}
    {{- $target = dict "routingKey" $routingKey -}}
  {{- end -}}
  {{- toJson $target -}}
{{- end -}}
