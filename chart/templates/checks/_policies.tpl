{{/*
Reports policies that would delete messages from the chart's queues. These are errors, because the
messages would be gone before anybody read a warning. Also reports mirroring.
*/}}
{{- define "rabbitmq-workers.checks.policies" -}}
  {{- range $key, $policy := .Values.policies }}
    {{- if get ($policy.definition | default dict) "ha-mode" }}
      - policies.{{ $key }} has ha-mode, but RabbitMQ 4 has no mirroring. Remove the ha- keys, or
        the policy. To replicate queues, list them in queues
    {{- end }}
  {{- end }}

  {{- if .Values.policies }}
    {{- $targets := include "rabbitmq-workers.deadLetterQueues" . | fromJsonArray }}
    {{- $queues := deepCopy .facts.queues }}
    {{- range $name, $queue := .facts.queues }}
      {{- if include "rabbitmq-workers.queue.hasDeadLetterQueue" $queue }}
        {{- $dead := dict "type" "quorum" "vhost" $queue.vhost "arguments" (dict "x-delivery-limit" -1) }}
        {{- $_ := set $queues (print $name ".dead") $dead }}
        {{- $targets = append $targets (print $name ".dead") }}
      {{- end }}
    {{- end }}

    {{- range $name, $queue := $queues }}
      {{- $scope := dict "root" $ "name" $name "queue" $queue }}
      {{- range $key, $policy := include "rabbitmq-workers.policies.obeyed" $scope | fromJson }}
        {{- if gt (int $policy.priority) 0 }}
          {{- $rival := merge (dict "key" $key "definition" ($policy.definition | default dict)) $scope }}
          {{- include "rabbitmq-workers.checks.rivalPolicy" $rival }}
          {{- if has $name $targets }}
            {{- include "rabbitmq-workers.checks.deadLetterPolicy" $rival }}
          {{- end }}
        {{- end }}
      {{- end }}

      {{- if hasKey $.facts.consumers $name }}
        {{- include "rabbitmq-workers.checks.delayPolicies" $scope }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports what a queue would lose under a policy that outranks the chart's.
Usage: dict "name" QUEUE_NAME "queue" QUEUE "key" POLICY_NAME "definition" DEFINITION
*/}}
{{- define "rabbitmq-workers.checks.rivalPolicy" -}}
  {{- $dropsOldest := and (pick .definition "max-length" "max-length-bytes") (not .definition.overflow) }}
  {{- if and $dropsOldest (ne .queue.type "stream") }}
    - policies.{{ .key }} limits the queue {{ .name }} without `overflow`, so RabbitMQ would drop its
      oldest messages. Add `overflow: reject-publish` to the definition, or set the limit in the
      queue's entry of queues instead, as in docs/guides/chart/queues.md#set-limits
  {{- end }}

  {{- $deadLetter := .queue.deadLetter | default dict }}
  {{- $route := merge (dict) .definition }}
  {{- range $argument, $value := .queue.arguments }}
    {{- $_ := set $route (trimPrefix "x-" $argument) $value }}
  {{- end }}
  {{- $keepsExchange := eq (get $route "dead-letter-exchange" | toString) ($deadLetter.exchange | default "") }}
  {{- $needsKey := and $keepsExchange (or $deadLetter.queue $deadLetter.routingKey (not $deadLetter.exchange)) }}

  {{- $missing := "" }}
  {{- if not (hasKey $route "dead-letter-exchange") }}
    {{- $missing = "dead-letter-exchange" }}
  {{- else if and $needsKey (not (hasKey $route "dead-letter-routing-key")) }}
    {{- $missing = "dead-letter-routing-key" }}
  {{- end }}
  {{- $hasDeadLetters := or $deadLetter.enabled $deadLetter.exchange $deadLetter.queue }}
  {{- if and $missing $hasDeadLetters (dig "adopt" true .queue) }}
    - policies.{{ .key }} overrides the chart's policy for the queue {{ .name }} and has no
      {{ $missing }}, so failed messages would be lost. Move its settings to queues.{{ .name }} or
      to queueDefaults. If it is meant for other queues, set policies.{{ .key }}.priority to 0
  {{- end }}
{{- end -}}

{{/*
Reports a policy that would delete dead letters. A policy's delivery limit beats an argument of -1.
Usage: as checks.rivalPolicy
*/}}
{{- define "rabbitmq-workers.checks.deadLetterPolicy" -}}
  {{- $hasLimit := ge (dig "delivery-limit" -1 .definition | int) 0 }}
  {{- $isLimitOff := or (hasKey .definition "delivery-limit") (dig "arguments" "x-delivery-limit" 0 .queue) }}
  {{- $restoresDefault := and (eq (int .queue.deliveryLimit) -1) (not $isLimitOff) }}
  {{- if and (eq .queue.type "quorum") (or $hasLimit $restoresDefault) }}
    - policies.{{ .key }} would set a delivery limit for the dead letters in {{ .name }}, so looking
      at one could delete it. Narrow the pattern, or put `delivery-limit: -1` in the definition
  {{- end }}

  {{- if .definition.expires }}
    - policies.{{ .key }} has `expires` and matches {{ .name }}, so RabbitMQ would delete that queue
      with its dead letters: narrow the pattern
  {{- end }}
{{- end -}}

{{/*
Reports policies that would harm a queue's delay queues. Those have no policy of the chart, so any
priority wins, and a policy's `overflow` beats their argument.
Usage: dict "root" $ "name" QUEUE_NAME "queue" QUEUE
*/}}
{{- define "rabbitmq-workers.checks.delayPolicies" -}}
  {{- $reported := dict }}
  {{- range include "rabbitmq-workers.queue.delays" . | splitList "|" }}
    {{- $name := printf "%s.delay.%s" $.name . }}
    {{- $scope := dict "root" $.root "name" $name "queue" (dict "type" "quorum" "vhost" $.queue.vhost) }}

    {{- range $key, $policy := include "rabbitmq-workers.policies.obeyed" $scope | fromJson }}
      {{- $overflow := dig "definition" "overflow" "reject-publish" $policy | toString }}
      {{- if hasKey $reported $key }}
        {{- /* One delay queue is enough as an example. */}}
      {{- else if dig "definition" "expires" 0 $policy }}
        - policies.{{ $key }} has `expires` and matches {{ $name }}, so RabbitMQ would delete that
          queue with its waiting messages: narrow the pattern
      {{- else if ne $overflow "reject-publish" }}
        - policies.{{ $key }} has overflow {{ $overflow }} and matches {{ $name }}, so retries could
          come back without their delay, or be lost: narrow the pattern
      {{- end }}
      {{- $_ := set $reported $key true }}
    {{- end }}
  {{- end }}
{{- end -}}
