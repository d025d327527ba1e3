{{- include "rabbitmq-workers.facts" . -}}
{{- if .Values.broker.enabled -}}
{{- $vhosts := list -}}
{{- range concat (list "/") .Values.vhosts | uniq }}{{ $vhosts = append $vhosts (dict "name" .) }}{{ end -}}
apiVersion: v1
kind: Secret
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "broker" "suffix" "definitions") | nindent 2 }}
type: Opaque
stringData:
  topology.json: |
    {{- toPrettyJson .facts.topology | nindent 4 }}
  policies.json: |
    {{- dict "policies" .facts.policies | toPrettyJson | nindent 4 }}
  {{- range $name, $user := .facts.users }}
  {{- /* start.sh replaces the placeholders with credentials from the user's Secret. */}}
  {{- $username := empty .login | ternary .username "@username@" }}
  {{- $permissions := list }}
  {{- range $vhost, $may := .permissions }}
  {{- $permissions = append $permissions (dict
        "user" $username
        "vhost" $vhost
        "configure" ($may.configure | default "^$")
        "write" ($may.write | default "^$")
        "read" ($may.read | default "^$")) }}
  {{- end }}
  user-{{ $name }}.json: |
    {{- dict
          "vhosts" $vhosts
          "users" (list (dict
            "name" $username
            "password" (empty .login | ternary .password "@password@")
            "tags" (.tags | default list)))
          "permissions" $permissions | toPrettyJson | nindent 4 }}
  {{- if .login }}
  user-{{ $name }}.name: {{ quote .username }}
  {{- end }}
  {{- end }}
{{- end }}
