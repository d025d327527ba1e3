{{- include "rabbitmq-workers.facts" . -}}
{{- if .facts.hasReconciler -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $name := printf "%s-reconciler-state" .facts.fullname }}
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "reconciler" "name" $name) | nindent 2 }}
{{ include "rabbitmq-workers.state.data" . }}
{{- end }}
