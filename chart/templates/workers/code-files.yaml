{{- include "rabbitmq-workers.facts" . -}}
{{- if and .facts.codeFiles .facts.frameworkWorkers -}}
apiVersion: v1
kind: Secret
metadata:
  {{- $metadata := dict "root" . "component" "worker-code" "name" .facts.codeSecret }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
{{ include "rabbitmq-workers.codeFiles.data" .facts.codeFiles }}
{{- end }}
