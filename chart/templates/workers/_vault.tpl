{{/*
Vault's agent injector adds an init container and a sidecar to each pod that has its annotation. It
denies such a pod unless the pod has a ServiceAccount token.
*/}}

{{/*
The extra annotations of a pod that has to finish, as YAML. Vault's sidecar would never exit.
Usage: a worker's SCOPE
*/}}
{{- define "rabbitmq-workers.vault.withoutSidecar" -}}
{{- if include "rabbitmq-workers.vault.isUsed" . -}}
vault.hashicorp.com/agent-pre-populate-only: "true"
{{- end -}}
{{- end -}}

{{/* The extra annotations of a schedule's pod, as YAML. Usage: the consumer's SCOPE */}}
{{- define "rabbitmq-workers.vault.scheduleAnnotations" -}}
{{- if include "rabbitmq-workers.vault.isNeededToConnect" . -}}
{{ include "rabbitmq-workers.vault.withoutSidecar" . }}
{{- else if include "rabbitmq-workers.vault.isUsed" . -}}
vault.hashicorp.com/agent-inject: "false"
{{- end -}}
{{- end -}}

{{/* Prints "true" if a worker has the injector's annotation. Usage: SCOPE */}}
{{- define "rabbitmq-workers.vault.isUsed" -}}
  {{- if hasKey (.componentValues.podAnnotations | default dict) "vault.hashicorp.com/agent-inject" }}true{{ end -}}
{{- end -}}

{{/* Prints "true" if Vault may provide a file with which a worker connects. Usage: SCOPE */}}
{{- define "rabbitmq-workers.vault.isNeededToConnect" -}}
  {{- if pick .componentValues.env "MQ_SECRETS_DIR" "MQ_TLS_CA" "MQ_TLS_CERT" "MQ_TLS_KEY" -}}
    {{- include "rabbitmq-workers.vault.isUsed" . -}}
  {{- end -}}
{{- end -}}
