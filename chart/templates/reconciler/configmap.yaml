{{- include "rabbitmq-workers.facts" . -}}
{{- if .facts.hasReconciler -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "reconciler") | nindent 2 }}
data:
  {{- include "rabbitmq-workers.admin.code" (dict "root" . "packages" (include "rabbitmq-workers.admin.packages" .)) | trim | nindent 2 }}
{{ end }}
