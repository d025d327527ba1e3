{{- include "rabbitmq-workers.facts" . -}}
{{- range .facts.codeChecks }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "code-check" "name" .name "annotations" (dict
        "helm.sh/hook" "pre-install,pre-upgrade"
        "helm.sh/hook-weight" "-1"
        "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded")) | nindent 2 }}
{{ include "rabbitmq-workers.codeFiles.data" .files }}
{{- end }}
