{{- include "rabbitmq-workers.facts" . -}}
{{- /* With the release's own broker, the reconciler's pods use the brokers' ServiceAccount instead. */ -}}
{{- if .facts.isShared -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "reconciler") | nindent 2 }}
automountServiceAccountToken: false
{{- end }}
