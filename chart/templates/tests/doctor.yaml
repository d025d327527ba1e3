{{- include "rabbitmq-workers.facts" . -}}
{{- if and .Values.tests.enabled .facts.hasReconciler -}}
{{- $env := include "rabbitmq-workers.admin.managementEnv" (dict "root" . "host" .facts.broker) | fromYaml -}}
{{- /* A password in an existing Secret may take two minutes to arrive. */ -}}
{{- $spec := include "rabbitmq-workers.admin.podSpec" (dict
      "root" .
      "component" "doctor"
      "command" (list "doctor" "--timeout" "120")
      "env" (merge $env (dict "RECONCILER_URL" (printf "http://%s-reconciler:8080" .facts.fullname)))
      "files" (include "rabbitmq-workers.doctor.files" .)) -}}
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-weight" "-1" "helm.sh/hook-delete-policy" "before-hook-creation" -}}
apiVersion: v1
kind: Pod
metadata:
  {{- include "rabbitmq-workers.metadata" (dict
        "root" .
        "component" "doctor"
        "name" (include "rabbitmq-workers.hashedName" (dict "root" . "suffix" "doctor" "content" $spec))
        "labels" .facts.admin.podLabels
        "annotations" (merge $hook .facts.admin.podAnnotations)) | nindent 2 }}
spec:
  restartPolicy: Never
  {{- /* Fail before the five-minute timeout of `helm test`, which would print no logs. */}}
  activeDeadlineSeconds: 270
  {{- $spec | nindent 2 }}
{{- end }}

{{/* On the release's own broker it logs in as the administrator, which tests that login too. Usage: root */}}
{{- define "rabbitmq-workers.doctor.files" -}}
- secret:
    name: {{ .facts.fullname }}-reconciler
    items:
      - key: release.json
        path: release.json
{{- if .facts.isShared }}
{{- include "rabbitmq-workers.admin.externalSources" . }}
{{- else }}
{{- include "rabbitmq-workers.admin.loginSource" (dict "root" . "role" "administrator") }}
{{- include "rabbitmq-workers.admin.caSource" . }}
{{- end }}
{{- end -}}
