{{/*
Says of a worker where its handler or source is, as its `code`:
  key         handler or source: what names the function, and what the values begin with
  text        the module's source, if it is in the values
  suffix      the end of the name of the ConfigMap that it is in
  configMap   the ConfigMap's name, or nothing
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.worker.code" -}}
{{- $key := eq .role "producer" | ternary "source" "handler" -}}
{{- $suffix := printf "%s-code" $key -}}
{{- $text := get .values (printf "%sCode" $key) -}}
{{- $configMap := get .values (printf "%sConfigMap" $key) -}}
{{- if $text }}{{ $configMap = printf "%s-%s-%s" .root.facts.fullname .component $suffix }}{{ end -}}
{{- $_ := set . "code" (dict "key" $key "text" $text "suffix" $suffix "configMap" $configMap) -}}
{{- end -}}

{{/* Says what a worker is told, as its `settings`. Usage: SCOPE */}}
{{- define "rabbitmq-workers.worker.settings" -}}
{{- $shared := .root.Values.worker -}}
{{- with .values -}}
{{- /* The grace is what Kubernetes grants, less a reserve to leave in good order. A login that is refused is tried for longer
       than Kubernetes takes until a changed Secret is in the files of all pods, which broker and workers see at other times. */ -}}
{{- $settings := dict
      "MQ_CH" $.queue
      "MQ_APP_ID" $.root.Release.Name
      "MQ_AUDIT" $.root.Values.audit
      "MQ_GRACE" (sub .terminationGracePeriodSeconds 5)
      "MQ_REFUSAL_GRACE" 180
      "MQ_SECRETS_DIR" "/run/secrets/rabbitmq"
      "MQ_HEALTH_PORT" 8080
      "MQ_LOG_LEVEL" $shared.logLevel
      "MQ_LOG_FORMAT" $shared.logFormat
      "MQ_TRACE" $shared.trace
      "MQ_HEARTBEAT" $shared.heartbeatSeconds
      "MQ_CONNECT_TIMEOUT" $shared.connectTimeoutSeconds
      "MQ_RECONNECT_WAIT" $shared.reconnectWaitSeconds -}}
{{- $own := dict -}}
{{- $unlessEmpty := dict -}}
{{- if eq $.role "consumer" -}}
{{- $own = dict
      "MQ_PREFETCH" .prefetch
      "MQ_MAX_HELD" (include "rabbitmq-workers.bytes" .maxHeld)
      "MQ_FAILURE_PAUSE" .failurePauseSeconds
      "MQ_THREADS" .threads
      "MQ_POOL" .pool
      "MQ_HANDLER" .handler
      "MQ_BATCH_WAIT" .batchWaitSeconds
      "MQ_RETRY_LIMIT" .retryLimit -}}
{{- $unlessEmpty = dict
      "MQ_BATCH" .batch
      "MQ_HANDLER_TIMEOUT" .handlerTimeoutSeconds
      "MQ_DEDUP" .dedup
      "MQ_RETRY_QUEUE" .retryQueue -}}
{{- else -}}
{{- $own = dict
      "MQ_RATE" .rate
      "MQ_SOURCE" .source
      "MQ_WINDOW" .window
      "MQ_CONFIRM_TIMEOUT" .confirmTimeoutSeconds
      "MQ_MAX_BODY" (include "rabbitmq-workers.bytes" .maxBody) -}}
{{- /* Named by the worker, as two of them may be given one claim. */ -}}
{{- $unlessEmpty = dict "MQ_RESUME" (empty $.resume | ternary "" (printf "/var/lib/workers/%s.json" $.component)) -}}
{{- end -}}
{{- range $name, $value := $unlessEmpty }}{{ if $value }}{{ $_ := set $own $name $value }}{{ end }}{{ end -}}
{{- range $name, $value := $own }}{{ $_ := set $settings $name $value }}{{ end -}}
{{- range $name, $value := $settings }}{{ if not (kindIs "string" $value) }}{{ $_ := set $settings $name (toJson $value) }}{{ end }}{{ end -}}
{{- $_ := set $ "settings" $settings -}}
{{- end -}}
{{- end -}}
