{{- include "rabbitmq-workers.facts" . -}}
{{- if and .Values.tests.enabled .facts.frameworkWorkers -}}
{{- $worker := first .facts.frameworkWorkers -}}
{{- $values := $worker.componentValues -}}
{{- $spec := include "rabbitmq-workers.test.spec" $worker -}}
{{- $inputs := print $spec $values.podLabels $values.podAnnotations -}}
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" -}}
{{- $vault := include "rabbitmq-workers.vault.withoutSidecar" $worker | fromYaml -}}
apiVersion: v1
kind: Pod
metadata:
  {{- /*
  Copy the worker's labels and annotations, so that a service mesh or a secret injector treats this
  pod like the worker.
  */}}
  {{- include "rabbitmq-workers.metadata" (dict
        "root" .
        "component" "test"
        "name" (include "rabbitmq-workers.hashedName" (dict "root" . "suffix" "test" "content" $inputs))
        "labels" $values.podLabels
        "annotations" (merge $hook $vault $values.podAnnotations)) | nindent 2 }}
spec:
  {{- $spec | nindent 2 }}
{{- end }}
