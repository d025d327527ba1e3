{{/* Sets `.facts.topology`, the definitions that the reconciler declares, so that workers need no configure permission. */}}
{{- define "rabbitmq-workers.facts.topology" -}}
{{- $topology := include "rabbitmq-workers.topology" . | fromYaml -}}
{{- with $topology.Error -}}
{{- fail (printf "invalid values:\n- queues, exchanges or policies have an argument or definition with a control character: remove it (%s)" .) -}}
{{- end -}}
{{- $_ := set .facts "topology" $topology -}}
{{- end -}}

{{/* RabbitMQ's definitions, as YAML. Limits go into a policy for each queue, because a queue's arguments can't change. */}}
{{- define "rabbitmq-workers.topology" -}}
{{- $deadLetterQueues := include "rabbitmq-workers.topology.deadLetterQueues" . | fromJson }}
{{- $queues := list .facts.queues $deadLetterQueues }}
queues:
  {{- range $queues }}
  {{- range $name, $queue := . }}
  - name: {{ quote $name }}
    vhost: {{ quote $queue.vhost }}
    durable: true
    auto_delete: false
    arguments: {{ merge (dict "x-queue-type" $queue.type) ($queue.arguments | default dict) | toJson }}
  {{- end }}
  {{- end }}

exchanges:
  {{- range $name, $queue := $deadLetterQueues }}
  - name: {{ quote $name }}
    vhost: {{ quote $queue.vhost }}
    type: fanout
    durable: true
    auto_delete: false
    internal: false
    arguments: {}
  {{- end }}
  {{- range $name, $exchange := .Values.exchanges }}
  {{- /* The entry of a built-in exchange only has its bindings. */}}
  {{- if not (hasPrefix "amq." $name) }}
  - name: {{ quote $name }}
    vhost: {{ $exchange.vhost | default "/" | quote }}
    type: {{ $exchange.type | default "direct" }}
    durable: true
    auto_delete: false
    internal: false
    arguments: {{ $exchange.arguments | default dict | toJson }}
  {{- end }}
  {{- end }}

bindings:
  {{- range $name, $queue := $deadLetterQueues }}
  - vhost: {{ quote $queue.vhost }}
    source: {{ quote $name }}
    destination: {{ quote $name }}
    destination_type: queue
    routing_key: ""
    arguments: {}
  {{- end }}
  {{- range .facts.bindings }}
  - vhost: {{ quote .vhost }}
    source: {{ quote .source }}
    destination: {{ quote .destination }}
    destination_type: {{ .kind }}
    routing_key: {{ quote .routingKey }}
    arguments: {{ toJson .arguments }}
  {{- end }}

queuePolicies:
  {{- $appliesTo := dict "quorum" "quorum_queues" "classic" "classic_queues" "stream" "streams" }}
  {{- range $queues }}
  {{- range $name, $queue := . }}
  {{- $definition := include "rabbitmq-workers.topology.definition" (dict "root" $ "name" $name "queue" $queue) }}
  {{- if ne $definition "{}" }}
  - name: {{ quote $name }}
    vhost: {{ quote $queue.vhost }}
    pattern: {{ printf "^%s$" (regexQuoteMeta $name) | quote }}
    apply-to: {{ get $appliesTo $queue.type }}
    priority: 0
    definition: {{ $definition }}
  {{- end }}
  {{- end }}
  {{- end }}

policies:
  {{- range $name, $policy := .Values.policies }}
  {{- /* RabbitMQ breaks ties arbitrarily, so priorities of 0 or less move below the queues' policies. */}}
  {{- $priority := int $policy.priority }}
  {{- if le $priority 0 }}{{ $priority = sub $priority 1 }}{{ end }}
  - name: {{ quote $name }}
    vhost: {{ $policy.vhost | default "/" | quote }}
    pattern: {{ quote $policy.pattern }}
    apply-to: {{ $policy.applyTo | default "all" }}
    priority: {{ $priority }}
    definition: {{ toJson $policy.definition }}
  {{- end }}
{{- end -}}

{{/*
Prints the queues NAME.dead by name, as JSON. Dead letters keep their delivery count, so any limit would drop them. The
argument survives other policies; the policy covers queues that were declared without the argument.
*/}}
{{- define "rabbitmq-workers.topology.deadLetterQueues" -}}
{{- $noLimit := dict "deliveryLimit" -1 "arguments" (dict "x-delivery-limit" -1) -}}
{{- /* RabbitMQ 3 has no limit by default, and no -1. */ -}}
{{- if include "rabbitmq-workers.broker.isBefore" (dict "root" . "version" "4.0") }}{{ $noLimit = dict }}{{ end -}}

{{- $queues := dict -}}
{{- range $name, $queue := .facts.queues -}}
{{- if include "rabbitmq-workers.queue.hasDeadLetterQueue" $queue -}}
{{- $_ := set $queues (printf "%s.dead" $name) (merge (dict "type" "quorum" "vhost" $queue.vhost) $noLimit) -}}
{{- end -}}
{{- end -}}
{{- toJson $queues -}}
{{- end -}}

{{/* Prints the definition of a queue's policy, as JSON. Usage: dict "root" $ "name" NAME "queue" (an entry of `.facts.queues`) */}}
{{- define "rabbitmq-workers.topology.definition" -}}
{{- $definition := dict -}}
{{- with .queue -}}
{{- with .maxLength }}{{ $_ := set $definition "max-length" . }}{{ end -}}
{{- with .maxLengthBytes }}{{ $_ := set $definition "max-length-bytes" (include "rabbitmq-workers.bytes" . | int64) }}{{ end -}}
{{- with .maxAgeSeconds }}{{ $_ := set $definition "max-age" (include "rabbitmq-workers.topology.age" (int64 .)) }}{{ end -}}
{{- with .overflow }}{{ $_ := set $definition "overflow" . }}{{ end -}}
{{- if hasKey . "messageTtlSeconds" }}{{ $_ := set $definition "message-ttl" (mulf .messageTtlSeconds 1000 | ceil | int64) }}{{ end -}}
{{- end -}}

{{- $scope := dict "root" .root "name" .name "queue" .queue "into" $definition -}}
{{- include "rabbitmq-workers.topology.deadLetters" $scope -}}
{{- include "rabbitmq-workers.retries.policy" $scope -}}
{{- toJson $definition -}}
{{- end -}}

{{/* Prints an age as RabbitMQ's tools show it, such as 7D or 90m. Usage: SECONDS */}}
{{- define "rabbitmq-workers.topology.age" -}}
{{- if eq (mod . 86400) 0 }}{{ div . 86400 }}D
{{- else if eq (mod . 3600) 0 }}{{ div . 3600 }}h
{{- else if eq (mod . 60) 0 }}{{ div . 60 }}m
{{- else }}{{ . }}s
{{- end -}}
{{- end -}}

{{/* Writes a queue's dead-lettering into a policy definition. Usage: dict "name" NAME "queue" (an entry of `.facts.queues`) "into" MAP */}}
{{- define "rabbitmq-workers.topology.deadLetters" -}}
{{- $deadLetter := .queue.deadLetter | default dict -}}
{{- if or $deadLetter.enabled $deadLetter.exchange $deadLetter.queue -}}
{{- $exchange := $deadLetter.exchange | default "" -}}
{{- if include "rabbitmq-workers.queue.hasDeadLetterQueue" .queue }}{{ $exchange = printf "%s.dead" .name }}{{ end -}}
{{- $_ := set .into "dead-letter-exchange" $exchange -}}
{{- with $deadLetter.queue | default $deadLetter.routingKey -}}
{{- $_ := set $.into "dead-letter-routing-key" . -}}
{{- end -}}

{{- /* A quorum queue dead-letters without loss only if it rejects new messages when it is full. */ -}}
{{- $overflow := .queue.overflow | default "reject-publish" -}}
{{- $_ := set .into "overflow" $overflow -}}
{{- if and (eq .queue.type "quorum") (eq $overflow "reject-publish") -}}
{{- $_ := set .into "dead-letter-strategy" "at-least-once" -}}
{{- end -}}
{{- end -}}
{{- end -}}
