{{/* Checks a worker's own login. The caller replaces $worker with its values path. Usage: SCOPE */}}
{{- define "rabbitmq-workers.checks.user" -}}
{{- $users := .root.Values.users }}
{{- with and .root.facts.hasReconciler .values.user }}
{{- if and $.root.Values.broker.enabled $.values.existingSecret }}
- $worker.user and $worker.existingSecret are both set, and each provides the login: remove one of them; $worker.envFrom takes a Secret with other variables
{{- else if not (hasKey $users .) }}
- $worker.user is {{ . }}, which is not a key of users: add users.{{ . }}{{ with keys $users }}, or use one of {{ sortAlpha . | join ", " }}{{ end }}
{{- end }}
{{- end }}
{{- if not (or .values.env.MQ_URL .values.env.MQ_SECRETS_DIR .values.envFrom) }}
{{- include "rabbitmq-workers.checks.secretKeys" (dict "root" .root "path" .path "secret" .values.existingSecret "needed" (list "MQ_URL")) }}
{{- end }}
{{- end -}}
