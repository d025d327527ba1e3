{{- include "rabbitmq-workers.facts" . -}}
{{- include "rabbitmq-workers.checks" . -}}
