{{- include "rabbitmq-workers.facts" . -}}
{{- with .facts.credentials -}}
apiVersion: v1
kind: Secret
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "broker") | nindent 2 }}
type: Opaque
{{ include "rabbitmq-workers.stringData" . }}
{{- end }}
