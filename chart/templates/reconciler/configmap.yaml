{{- include "rabbitmq-workers.facts" . -}}
{{- range $name, $packages := .facts.reconcilerCode }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "reconciler" "name" $name) | nindent 2 }}
data:
  {{- include "rabbitmq-workers.reconciler.code" (dict "root" $ "packages" $packages) | trim | nindent 2 }}
{{ end }}
