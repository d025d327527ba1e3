{{- include "rabbitmq-workers.facts" . -}}
{{- if .facts.hasReconciler -}}
apiVersion: v1
kind: Secret
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "reconciler") | nindent 2 }}
type: Opaque
{{- $files := dict "desired.json" .facts.state.desired "release.json" .facts.state.release }}
{{ include "rabbitmq-workers.stringData" $files }}
{{- end }}
