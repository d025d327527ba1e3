{{- include "rabbitmq-workers.facts" . -}}
{{- if .Values.broker.enabled -}}
{{- include "rabbitmq-workers.facts.state" . -}}
{{- include "rabbitmq-workers.facts.admin" . -}}
{{- $timeout := int .Values.reconciler.timeoutSeconds -}}
# Holds Helm until the broker matches the values, and prints what the broker refused or what is left over.
{{ include "rabbitmq-workers.admin.job" (dict
      "root" .
      "component" "await"
      "name" "await"
      "hook" "post-install,post-upgrade,post-rollback"
      "logs" "hook-succeeded,hook-failed"
      "deadline" (add $timeout 300)
      "command" (list "wait" "--timeout" (toString $timeout))
      "env" (dict "CHECKSUM" .facts.state.checksum "RECONCILER_URL" (printf "http://%s-reconciler:8080" .facts.fullname))) }}
{{- end }}
