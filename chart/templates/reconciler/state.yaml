{{- include "rabbitmq-workers.facts" . -}}
{{- if .facts.hasReconciler -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $name := printf "%s-reconciler-state" .facts.fullname }}
  {{- $annotations := dict "chartproof/immutable" (include "rabbitmq-workers.state.immutable" .) }}
  {{- $metadata := dict "root" . "component" "reconciler" "name" $name "annotations" $annotations }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
{{ include "rabbitmq-workers.state.data" . }}
{{- end }}

{{- /*
Tells `chartproof diff` which changes the guard refuses. Keep it in step with common/fixed_settings.py
in charts/runtime/admin, which explains the exceptions.
*/ -}}
{{- define "rabbitmq-workers.state.immutable" -}}
- items: /data/desired.json/exchanges
  keys: [/name, /vhost]
  defaults: {type: direct, vhost: /}
  fields: [/type, /arguments]
- items: /data/desired.json/queues
  keys: [/name, /vhost]
  fields: [/type, /arguments]
  except: [/arguments/x-consumer-*, /arguments/x-delayed-retry-*]
  unless: {/old/adopt: [false], /new/adopt: [false]}
- items: /data/desired.json/queues
  keys: [/name, /vhost]
  fields: [/arguments]
  except: [/arguments/x-delayed-retry-type]
  unless: {/old/adopt: [false], /new/adopt: [false], /old/type: [classic, stream]}
- items: /data/desired.json/queues
  keys: [/name, /vhost]
  fields: [/arguments/x-delayed-retry-type]
  unless:
    /old/adopt: [false]
    /new/adopt: [false]
    /old/type: [classic, stream]
    /old/arguments/x-delayed-retry-min: [null]
    /old/arguments/x-delayed-retry-type: [null]
{{ end -}}
