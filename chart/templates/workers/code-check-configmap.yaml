{{- include "rabbitmq-workers.facts" . -}}
{{- range .facts.workers }}
{{- if include "rabbitmq-workers.codeCheck.isEnabled" . }}
{{- $name := include "rabbitmq-workers.codeCheck.name" . }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "code-check" "name" $name "annotations" (dict
        "helm.sh/hook" "pre-install,pre-upgrade"
        "helm.sh/hook-weight" "-1"
        "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded")) | nindent 2 }}
data:
  {{ .code.file }}: {{ toJson .code.text }}
{{- end }}
{{- end }}
