{{- include "rabbitmq-workers.facts" . -}}
{{- /* Otherwise its pods use the brokers' account. */ -}}
{{- if .facts.isShared -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "reconciler") | nindent 2 }}
automountServiceAccountToken: false
{{- end }}
