{{/*
The arguments that RabbitMQ accepts only for some queue types, as a YAML list. x-delayed-retry-type
is left out, because the reconciler declares it only along with x-delayed-retry-min.
Usage: root
*/}}
{{- define "rabbitmq-workers.queue.typedArguments" -}}
- types: [quorum, classic]
  arguments: [x-dead-letter-exchange, x-dead-letter-routing-key, x-expires, x-max-length, x-message-ttl,
    x-overflow, x-single-active-consumer]
- types: [classic]
  arguments: [x-max-priority, x-queue-master-locator, x-queue-mode, x-queue-version]
- types: [quorum]
  arguments: [x-dead-letter-strategy, x-delivery-limit, x-max-in-memory-bytes, x-max-in-memory-length,
    x-quorum-initial-group-size]
- types: [stream]
  arguments: [x-initial-cluster-size, x-max-age, x-stream-max-segment-size-bytes]
{{- if and .Values.broker.enabled .facts.version (not .facts.isBefore43) }}
- types: [quorum]
  arguments: [x-consumer-disconnected-timeout, x-consumer-timeout, x-delayed-retry-max, x-delayed-retry-min]
- types: [stream]
  arguments: [x-stream-filter-size-bytes]
{{- end }}
{{- end -}}

{{/*
Prints how many priorities a quorum queue has, or nothing if the broker's version is unknown.
Usage: root
*/}}
{{- define "rabbitmq-workers.queue.quorumPriorities" -}}
  {{- if and .Values.broker.enabled .facts.version -}}
    {{ .facts.isBefore43 | ternary 2 32 }}
  {{- end -}}
{{- end -}}

{{/* Reports an argument for which RabbitMQ would refuse to create the queue. */}}
{{- define "rabbitmq-workers.checks.arguments" -}}
  {{- $priorities := include "rabbitmq-workers.queue.quorumPriorities" . | int }}
  {{- range $row := include "rabbitmq-workers.queue.typedArguments" . | fromYamlArray }}
    {{- range $name, $queue := $.facts.queues }}
      {{- range $key, $value := $queue.arguments }}
        {{- if and (has $key $row.arguments) (not (has $queue.type $row.types)) }}
          {{- $setting := dict "root" $ "name" $name "key" (print "arguments." $key) }}
          {{- $path := include "rabbitmq-workers.queue.path" $setting }}
          {{- $isPriority := and (eq $key "x-max-priority") (eq $queue.type "quorum") }}
          {{- $type := first $row.types }}
          - {{ $path }} is set, but RabbitMQ accepts it only for {{ join " and " $row.types }} queues, and
            {{ $name }} is a {{ $queue.type }} queue.
          {{- if and $isPriority (eq $priorities 2) }}
            Set queues.{{ $name }}.type to classic, because a quorum queue has only two priorities before
            RabbitMQ 4.3: normal, and 5 or more. If those are enough, remove the argument instead. See
            docs/guides/chart/clients.md#priorities
          {{- else if and $isPriority (gt (int $value) 31) }}
            Set queues.{{ $name }}.type to classic, because a quorum queue treats all priorities from 31
            up as equal. See docs/guides/chart/clients.md#priorities
          {{- else }}
            {{- if and $isPriority (not $priorities) }}
              Without it, a quorum queue has 32 priorities from RabbitMQ 4.3, two on 4.0 to 4.2, and none
              on 3.13. Remove it if that is enough.
            {{- else }}
              Remove it{{ if $isPriority }}, since a quorum queue has 32 priorities without it{{ end }}.
            {{- end }}
            {{- if hasPrefix "queueDefaults." $path }}
              To keep it for other queues, set queues.{{ $name }}.arguments.{{ $key }} to null.
            {{- end }}
            If you need it, set queues.{{ $name }}.type to {{ $type }}
            {{- if eq $type "classic" }}, which is not replicated{{ end }}
          {{- end }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}
