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

{{/* Reports an MQ_URL beside the chart's own. If Helm can't see it, `workers` refuses it when it starts. Usage: SCOPE */}}
{{- define "rabbitmq-workers.checks.secondUrl" -}}
{{- $env := .values.env }}
{{- if or .values.existingSecret (hasKey $env "MQ_SECRETS_DIR") }}
{{- /* The worker doesn't use the chart's URL. */}}
{{- else if $env.MQ_URL }}
- $worker.env.MQ_URL is set, but the chart provides the broker's URL: remove it. To use your own, name a Secret with the key MQ_URL in $worker.existingSecret
{{- else if and .values.envFrom (not (hasKey $env "MQ_URL")) }}
{{- $ours := .connection.url }}
{{- with and (not $ours) .connection.urlFrom }}
{{- $ours = include "rabbitmq-workers.lookup.secretValue" (dict "root" $.root "name" .secret "key" .key) }}
{{- end }}

{{- range .values.envFrom }}
{{- $theirs := include "rabbitmq-workers.lookup.variable" (dict "root" $.root "source" . "name" "MQ_URL") }}
{{- if and $ours $theirs (ne (splitList "@" $ours | last) (splitList "@" $theirs | last)) }}
- $worker.envFrom has {{ (or .secretRef .configMapRef).name }}, whose MQ_URL has another address than the chart's: to use it, name a Secret with that key in $worker.existingSecret; to ignore it, set $worker.env.MQ_URL to ""
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
