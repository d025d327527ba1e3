{{- include "rabbitmq-workers.facts" . -}}
{{- range .facts.workers }}
{{- if eq .kind "Job" }}
{{- $spec := include "rabbitmq-workers.worker.jobSpec" . }}
{{- /* Jobs are immutable, so the name includes a hash of the pods. A change creates a new Job. */}}
{{- $suffix := list (fromYaml $spec).template .values.replicas | toJson | sha256sum | trunc 8 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (dict "annotations" .values.annotations "suffix" $suffix) .) | nindent 2 }}
spec:
  {{- $spec | nindent 2 }}
{{- end }}
{{- end }}
