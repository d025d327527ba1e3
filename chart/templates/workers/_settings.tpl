{{/* Sets a worker's `settings`, its environment variables. Usage: SCOPE */}}
{{- define "rabbitmq-workers.worker.settings" -}}
{{- with .values -}}
{{- /* MQ_SHUTDOWN_TIMEOUT leaves 5 seconds for a clean exit. MQ_REFUSAL_GRACE outlasts a password rotation, which reaches
       brokers and workers at different times. */ -}}
{{- $settings := dict
      "MQ_APP_ID" $.root.Release.Name
      "MQ_AUDIT" $.root.Values.audit
      "MQ_SHUTDOWN_TIMEOUT" (sub .terminationGracePeriodSeconds 5)
      "MQ_REFUSAL_GRACE" 180
      "MQ_SECRETS_DIR" "/run/secrets/rabbitmq"
      "MQ_HEALTH_PORT" 8080
      "MQ_LOG_LEVEL" .logLevel
      "MQ_LOG_FORMAT" .logFormat
      "MQ_TRACE" .trace
      "MQ_HEARTBEAT" .heartbeatSeconds
      "MQ_CONNECT_TIMEOUT" .connectTimeoutSeconds -}}
{{- $own := dict -}}
{{- $unlessEmpty := dict -}}
{{- if eq $.role "consumer" -}}
{{- $own = dict
      "MQ_POOL" .pool
      "MQ_HANDLER" .handler
      "MQ_BATCH_WAIT" .batchWaitSeconds -}}
{{- $unlessEmpty = dict
      "MQ_CONCURRENCY" .concurrency
      "MQ_PREFETCH" .prefetch
      "MQ_BATCH" .batch
      "MQ_HANDLER_TIMEOUT" .handlerTimeoutSeconds
      "MQ_DEDUP" .dedup -}}
{{- else -}}
{{- $own = dict
      "MQ_RATE" .rate
      "MQ_SOURCE" .source
      "MQ_MAX_UNCONFIRMED" .maxUnconfirmed
      "MQ_MAX_BODY" (include "rabbitmq-workers.bytes" .maxBody) -}}
{{- /* Named after the worker, because two workers may share a claim. */ -}}
{{- $unlessEmpty = dict "MQ_CHECKPOINT_FILE" (empty $.resume | ternary "" (printf "/var/lib/workers/%s.json" $.component)) -}}
{{- end -}}
{{- range $name, $value := $unlessEmpty }}{{ if $value }}{{ $_ := set $own $name $value }}{{ end }}{{ end -}}
{{- range $name, $value := include "rabbitmq-workers.worker.queueVariables" $ | fromYaml }}{{ $_ := set $own $name $value }}{{ end -}}
{{- range $name, $value := $own }}{{ $_ := set $settings $name $value }}{{ end -}}
{{- range $name, $value := $settings }}{{ if not (kindIs "string" $value) }}{{ $_ := set $settings $name (toJson $value) }}{{ end }}{{ end -}}
{{- $_ := set $ "settings" $settings -}}
{{- end -}}
{{- end -}}

{{/* Prints the variables that name a worker's queues, as YAML. `workers wait` waits for MQ_QUEUE. Usage: SCOPE */}}
{{- define "rabbitmq-workers.worker.queueVariables" -}}
{{- if eq (len .queues) 1 }}
MQ_QUEUE: {{ first .queues | toJson }}
{{- end }}
{{- if eq .role "consumer" }}
{{- $byQueue := dict }}
{{- range .queues }}
{{- $_ := set $byQueue . (include "rabbitmq-workers.worker.queueEntry" (dict "worker" $ "name" .) | fromJson) }}
{{- end }}
MQ_QUEUES: {{ toJson $byQueue | toJson }}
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
