{{- include "rabbitmq-workers.facts" . -}}
{{- range .facts.workers }}
{{- if .isJob }}
{{- $template := include "rabbitmq-workers.worker.template" . }}
{{- /* Jobs are immutable, so the name includes a hash of the pods. A change creates a new Job. */}}
{{- $suffix := list (fromYaml $template) .componentValues.replicas | toJson | sha256sum | trunc 8 }}
{{- /* The name becomes the pods' label job-name, which holds 63 characters. */}}
{{- $name := include "rabbitmq-workers.fittedName" (dict "root" $ "name" (print .component "-" $suffix) "length" 63) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- $metadata := dict "name" $name "labels" .componentValues.labels "annotations" .componentValues.annotations }}
  {{- include "rabbitmq-workers.metadata" (merge $metadata .) | nindent 2 }}
spec:
  completions: {{ int .componentValues.replicas }}
  parallelism: {{ int .componentValues.replicas }}
  template:
    {{- $template | nindent 4 }}
{{- end }}
{{- end }}
