{{- include "rabbitmq-workers.facts" . -}}
{{- $patterns := dict -}}
{{- range .facts.workers -}}
  {{- if and .usesOwnBroker (not .hasFramework) -}}
    {{- $_ := set $patterns .component (dig .user .vhost "configure" "^$" $.facts.permissions) -}}
  {{- end -}}
{{- end -}}

{{- if $patterns -}}
{{- $queuesByVhost := dict -}}
{{- range $name, $queue := .facts.queues -}}
  {{- if not (dig "adopt" true $queue) -}}
    {{- continue -}}
  {{- end -}}

  {{- $names := append (dig .vhost list $queuesByVhost) $name -}}
  {{- /* Add NAME.dead only if a worker names it: a queue that a client declared first gets none. */ -}}
  {{- $dead := print $name ".dead" -}}
  {{- if and (hasKey $.facts.queueVhosts $dead) (include "rabbitmq-workers.queue.hasDeadLetterQueue" .) -}}
    {{- $names = append $names $dead -}}
  {{- end -}}
  {{- $_ := set $queuesByVhost .vhost $names -}}
{{- end -}}

# What wait-for-broker waits for: the queues that match its worker's configure permission.
# No pod has a checksum of this, so a new queue restarts nothing.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "worker-queues") | nindent 2 }}
data:
  queues: {{ toJson $queuesByVhost | quote }}
  {{- range $worker, $pattern := $patterns }}
  configure.{{ $worker }}: {{ quote $pattern }}
  {{- end }}
{{- end }}
