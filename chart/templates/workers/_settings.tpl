{{/* The data of a worker's ConfigMap. toJson keeps large numbers from printing as 1e+06. Usage: SCOPE */}}
{{- define "rabbitmq-workers.worker.settings" -}}
{{- $values := .values -}}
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
{{- /* Outlasts a password rotation, which reaches brokers and workers at different times. */}}
MQ_REFUSAL_GRACE: "180"
{{- /* `workers wait` waits for this queue. */}}
{{- if eq (len .queues) 1 }}
MQ_QUEUE: {{ first .queues | quote }}
{{- end }}

{{- if eq .role "producer" }}
MQ_SOURCE: {{ quote $values.source }}
MQ_RATE: {{ toJson $values.rate | quote }}
MQ_MAX_UNCONFIRMED: {{ toJson $values.maxUnconfirmed | quote }}
MQ_MAX_BODY: {{ include "rabbitmq-workers.bytes" $values.maxBody | quote }}
{{- /* Named after the worker, because two workers may share a claim. */}}
{{- if .resume }}
MQ_CHECKPOINT_FILE: /var/lib/workers/{{ .component }}.json
{{- end }}

{{- else }}
{{- $queues := dict }}
{{- range .queues }}
{{- $_ := set $queues . (include "rabbitmq-workers.worker.queueEntry" (dict "worker" $ "name" .) | fromJson) }}
{{- end }}
MQ_QUEUES: {{ toJson $queues | quote }}
MQ_HANDLER: {{ quote $values.handler }}
MQ_POOL: {{ quote $values.pool }}
MQ_BATCH_WAIT: {{ toJson $values.batchWaitSeconds | quote }}
{{- with $values.concurrency }}
MQ_CONCURRENCY: {{ toJson . | quote }}
{{- end }}
{{- with $values.prefetch }}
MQ_PREFETCH: {{ toJson . | quote }}
{{- end }}
{{- with $values.batch }}
MQ_BATCH: {{ toJson . | quote }}
{{- end }}
{{- with $values.handlerTimeoutSeconds }}
MQ_HANDLER_TIMEOUT: {{ toJson . | quote }}
{{- end }}
{{- with $values.dedup }}
MQ_DEDUP: {{ quote . }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Prints a queue's entry in MQ_QUEUES, which overrides the decorator, as JSON. Usage: dict "worker" SCOPE "name" NAME */}}
{{- define "rabbitmq-workers.worker.queueEntry" -}}
{{- $entry := include "rabbitmq-workers.retries.variables" . | fromYaml -}}
{{- /* The worker's `env` describes a queue whose policy the user has replaced. */ -}}
{{- range $variable, $_ := .worker.values.env }}{{ $_ := unset $entry $variable }}{{ end -}}

{{- $queue := get .worker.root.Values.queues .name | default dict -}}
{{- range $key, $variable := include "rabbitmq-workers.queue.consumerVariables" . | fromJson -}}
{{- with get $queue $key }}{{ $_ := set $entry $variable . }}{{ end -}}
{{- end -}}
{{- toJson $entry -}}
{{- end -}}
