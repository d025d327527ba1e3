{{- include "rabbitmq-workers.facts" . -}}
{{- range $name, $user := .facts.users -}}
{{- if not .login }}
{{- $host := printf "%s.%s.svc" $.facts.broker $.Release.Namespace }}
{{- $vhosts := keys (.permissions | default dict) }}
{{- range $.facts.workers }}{{ if eq .user $name }}{{ $vhosts = append $vhosts .vhost }}{{ end }}{{ end }}
{{- $vhost := "" }}
{{- if and $vhosts (not (has "/" $vhosts)) }}{{ $vhost = sortAlpha $vhosts | first }}{{ end }}
{{- /* Uses the same keys as the Cluster Operator's default user, so that service bindings work. */}}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "broker" "suffix" (printf "user-%s" $name)) | nindent 2 }}
type: Opaque
{{- $management := $.facts.management }}
{{- $data := dict
        "username" .username
        "password" .password
        "host" $host
        "port" (toString $.facts.listener.port)
        "connection_string" (printf "%s://%s:%s@%s:%v/%s"
          $.facts.listener.scheme
          (include "rabbitmq-workers.percentEncoded" .username)
          (include "rabbitmq-workers.percentEncoded" .password)
          $host
          $.facts.listener.port
          (include "rabbitmq-workers.percentEncoded" $vhost))
        "provider" "rabbitmq"
        "type" "rabbitmq" }}
{{- /* With these, a copy of this Secret is all that a release in another namespace needs. */}}
{{- if .tags }}{{ $_ := set $data "management_url" (printf "%s://%s:%v%s/" $management.scheme $host $management.number $management.path) }}{{ end }}
{{- with include "rabbitmq-workers.broker.caCertificate" $ }}{{ $_ := set $data "ca.crt" . }}{{ end }}
{{ include "rabbitmq-workers.stringData" $data }}
{{- end }}
{{- end }}
