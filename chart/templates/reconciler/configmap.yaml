{{- include "rabbitmq-workers.facts" . -}}
{{- if .facts.hasReconciler -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "reconciler") | nindent 2 }}
data:
  {{- include "rabbitmq-workers.admin.code" (dict "root" . "packages" "**") | trim | nindent 2 }}
{{- if .Values.broker.enabled }}
---
# The guards run before Helm updates the copy above, which may be older or missing.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $annotations := include "rabbitmq-workers.hookFiles" (dict "hook" "pre-upgrade,pre-rollback" "weight" -1) | fromYaml }}
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "upgrade-guard" "annotations" $annotations) | nindent 2 }}
data:
  {{- include "rabbitmq-workers.admin.code" (dict "root" . "packages" "{common,brokers,guard}/*") | trim | nindent 2 }}
{{- end }}
{{ end }}
