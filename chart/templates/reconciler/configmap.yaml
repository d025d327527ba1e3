{{- include "rabbitmq-workers.facts" . -}}
{{- range $name, $packages := .facts.adminCode }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "reconciler" "name" $name) | nindent 2 }}
data:
  {{- include "rabbitmq-workers.admin.code" (dict "root" $ "packages" $packages) | trim | nindent 2 }}
{{ end }}
