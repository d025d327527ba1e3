{{- include "rabbitmq-workers.facts" . -}}
{{- if and .Values.tests.enabled .facts.workers -}}
{{- $worker := first .facts.workers -}}
{{- $values := $worker.values -}}
{{- $spec := include "rabbitmq-workers.test.spec" $worker -}}
{{- /* Pods are immutable and `kubectl apply` ignores hooks, so the name includes a hash of the pod. */ -}}
{{- $suffix := list $spec $values.podLabels $values.podAnnotations | toJson | sha256sum | trunc 8 -}}
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" -}}
apiVersion: v1
kind: Pod
metadata:
  {{- /* A service mesh or a secret injector acts on the worker's labels and annotations. */}}
  {{- include "rabbitmq-workers.metadata" (dict
        "root" .
        "component" "test"
        "suffix" $suffix
        "labels" $values.podLabels
        "annotations" (merge $hook $values.podAnnotations)) | nindent 2 }}
spec:
  {{- $spec | nindent 2 }}
{{- end }}
