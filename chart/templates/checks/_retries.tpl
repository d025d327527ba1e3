{{- define "rabbitmq-workers.checks.retries" -}}
{{- $retries := dict "queueDefaults" .Values.queueDefaults.retry -}}
{{- $isOld := include "rabbitmq-workers.broker.isBefore" (dict "root" . "version" "4.3") -}}
{{- range $name, $queue := .facts.queues -}}
{{- $own := get $.Values.queues $name | default dict -}}
{{- if and $queue.retry (or $own.retry (dig "arguments" "x-delayed-retry-max" nil $own)) -}}
{{- $_ := set $retries (printf "queues.%s" $name) $queue.retry -}}
{{- end -}}
{{- /* A retry queue is no substitute here, because only the chart's consumers would use it. */ -}}
{{- if and $isOld $own.retry (ne $queue.retry.type "disabled") (not (hasKey $.facts.consumers $name)) }}
- queues.{{ $name }}.retry.type is {{ $queue.retry.type }}, but broker.image.tag is RabbitMQ {{ trimPrefix "v" $.facts.version }}, and delayed retries need 4.3: set the type to disabled, or upgrade RabbitMQ
{{- end }}
{{- end }}
{{- range $path, $retry := $retries -}}
{{- if lt (int .maxDelay) (int .minDelay) }}
- {{ $path }}.retry.maxDelay is {{ int .maxDelay }}, less than {{ $path }}.retry.minDelay, {{ int .minDelay }}: raise maxDelay or lower minDelay
{{- end }}
{{- end }}
{{- range $name, $queue := .facts.queues -}}
{{- with $queue.retryQueue -}}
{{- if hasKey $.Values.queues . }}
- queues.{{ . }} conflicts with the queue that the chart creates for the retries of {{ $name }}: choose another name, or make it the consumer's retryQueue
{{- else if hasKey $.facts.queueVhosts . }}
- a worker's queue is {{ . }}, which the chart creates for the retries of {{ $name }}: choose another name
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Messages only come back from a retry queue that exists, expires them and dead-letters them. Usage: SCOPE */}}
{{- define "rabbitmq-workers.checks.retryQueue" -}}
{{- with .values.retryQueue }}
{{- $queue := get $.root.Values.queues . | default dict }}
{{- $arguments := $queue.arguments | default dict }}
{{- $own := first $.queues }}
{{- $back := dig "deadLetter" "queue" $own $queue }}
{{- if gt (len $.queues) 1 }}
- $worker.retryQueue is {{ . }}, which can return messages to one queue only, but $worker.queues has {{ len $.queues }}: remove it, or use a worker for each queue
{{- else if eq . $own }}
- $worker.retryQueue is {{ . }}, which the worker consumes from: use a separate queue that dead-letters to it
{{- else if not $.root.Values.broker.enabled }}
{{- else if not (and $queue (eq ($queue.vhost | default "/") $.vhost)) }}
- $worker.retryQueue is {{ . }}, which is not in queues for the virtual host {{ $.vhost }}: add it with messageTtlSeconds and deadLetter.queue, or remove retryQueue to use queueDefaults.retry
{{- else if not (or $queue.messageTtlSeconds (hasKey $arguments "x-message-ttl")) }}
- $worker.retryQueue is {{ . }}, but queues.{{ . }}.messageTtlSeconds is not set: messages would stay there forever
{{- else if not (or $queue.deadLetter (hasKey $arguments "x-dead-letter-exchange")) }}
- $worker.retryQueue is {{ . }}, but queues.{{ . }}.deadLetter.queue is not set: expired messages would be dropped; set it to {{ $own }}
{{- else if ne $back $own }}
- $worker.retryQueue is {{ . }}, but queues.{{ . }}.deadLetter.queue is {{ $back }}: messages would not return to {{ $own }}
{{- end }}
{{- end }}
{{- end -}}
