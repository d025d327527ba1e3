{{- include "rabbitmq-workers.facts" . -}}
{{- range .facts.codeChecks }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "code-check" "name" .name "annotations" (dict
        "helm.sh/hook" "pre-install,pre-upgrade"
        "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded"
        "helm.sh/hook-output-log-policy" "hook-failed")) | nindent 2 }}
spec:
  backoffLimit: 0
  {{- /* Fixed code has another name, so Helm would never delete a Job that failed or can't start. */}}
  activeDeadlineSeconds: 1800
  ttlSecondsAfterFinished: 3600
  template:
    {{- include "rabbitmq-workers.codeCheck.template" . | nindent 4 }}
{{- end }}
