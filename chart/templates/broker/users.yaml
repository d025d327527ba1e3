{{- include "rabbitmq-workers.facts" . -}}
{{- range $name, $user := .facts.users -}}
{{- if and (hasKey $.Values.users $name) (not .existingSecret) }}

{{- $vhosts := keys (.permissions | default dict) }}
{{- range $.facts.workers }}
  {{- if eq .user $name }}
    {{- $vhosts = append $vhosts .vhost }}
  {{- end }}
{{- end }}
{{- $vhost := "/" }}
{{- if and $vhosts (not (has "/" $vhosts)) }}
  {{- $vhost = sortAlpha $vhosts | first }}
{{- end }}

{{- $host := printf "%s.%s.svc" $.facts.broker $.Release.Namespace }}
{{- $listener := $.facts.listener }}
{{- $address := printf "%s:%v%s" $host $listener.port (include "rabbitmq-workers.vhostPath" $vhost) }}
{{- $encodedUsername := include "rabbitmq-workers.percentEncoded" .username }}
{{- $encodedPassword := include "rabbitmq-workers.percentEncoded" .password }}

{{- /* Uses the same keys as the Cluster Operator's default user, so that service bindings work. */}}
---
apiVersion: v1
kind: Secret
metadata:
  {{- $metadata := dict "root" $ "component" "broker" "suffix" (printf "user-%s" $name) }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
type: Opaque
stringData:
  type: rabbitmq
  provider: rabbitmq
  username: {{ quote .username }}
  password: {{ quote .password }}
  host: {{ quote $host }}
  port: {{ quote $listener.port }}
  connection_string: "{{ $listener.scheme }}://{{ $encodedUsername }}:{{ $encodedPassword }}@{{ $address }}"
  {{- /*
  With the management URL and the CA, a copy of this Secret is all that a release in another
  namespace needs.
  */}}
  {{- with and .tags $.facts.management }}
  management_url: {{ printf "%s://%s:%v%s/" .scheme $host .number .path | quote }}
  {{- end }}
  {{- if and $.Values.broker.tls.enabled $.facts.tls.server }}
  {{- $reference := dict "root" $ "name" $.facts.tls.server "key" $.facts.tls.keys.ca }}
  {{- with or ($.facts.ca).Cert (include "rabbitmq-workers.lookup.secretValue" $reference) }}
  ca.crt: {{ quote . }}
  {{- end }}
  {{- end }}
{{- end }}
{{- end }}
