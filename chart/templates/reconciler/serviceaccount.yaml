{{- include "rabbitmq-workers.facts" . -}}
{{- /* Otherwise its pods use the brokers' account. */ -}}
{{- if .facts.isShared -}}
{{- include "rabbitmq-workers.serviceAccount" (dict "root" . "component" "reconciler" "values" (dict "serviceAccount" (dict "create" true))) -}}
{{- end -}}
