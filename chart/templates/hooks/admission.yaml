{{- include "rabbitmq-workers.facts" . -}}
{{- if .facts.isShared -}}
{{- $events := "pre-install,pre-upgrade,pre-rollback" -}}
{{- $annotations := include "rabbitmq-workers.hookFiles" (dict "hook" $events "weight" -1) | fromYaml -}}
{{- $metadata := include "rabbitmq-workers.metadata" (dict "root" . "component" "admission" "annotations" $annotations) -}}
{{- $env := include "rabbitmq-workers.admin.managementEnv" (dict "root" .) | fromYaml -}}
# The hook below runs before the reconciler's own files are there, or updated.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $metadata | nindent 2 }}
data:
  {{- include "rabbitmq-workers.admin.code" (dict "root" . "packages" "**") | trim | nindent 2 }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- $metadata | nindent 2 }}
type: Opaque
{{ dict "desired.json" .facts.state.desired "release.json" .facts.state.release | include "rabbitmq-workers.stringData" }}
---
# Refuses values that conflict with somebody else's queues, or need a right that the login lacks, before any worker starts.
{{ include "rabbitmq-workers.admin.job" (dict
      "root" .
      "component" "admission"
      "name" "admission"
      "isPreHook" true
      "hook" $events
      "logs" "hook-succeeded,hook-failed"
      "deadline" 300
      "command" (list "admit")
      "env" (merge $env (dict "CHECKSUM" .facts.state.checksum))
      "files" (printf "- secret:\n    name: %s-admission%s" .facts.fullname (include "rabbitmq-workers.admin.externalSources" .))) }}
{{- end }}
