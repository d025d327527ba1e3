{{- include "rabbitmq-workers.facts" . -}}
{{- range .facts.workers }}
{{- if .isJob }}
{{- $job := include "rabbitmq-workers.worker.job" . | fromJson }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- $metadata := dict "name" $job.name "labels" .componentValues.labels "annotations" .componentValues.annotations }}
  {{- include "rabbitmq-workers.metadata" (merge $metadata .) | nindent 2 }}
spec:
  completions: {{ int $job.completions }}
  parallelism: {{ int $job.completions }}
  {{- /* No podFailurePolicy: with one, a program that exits with 0 on SIGTERM would complete the Job. */}}
  {{- range $field, $number := pick .componentValues "backoffLimit" "activeDeadlineSeconds" }}
  {{ $field }}: {{ int $number }}
  {{- end }}
  template:
    {{- $job.template | nindent 4 }}
{{- end }}
{{- end }}

{{/* Prints the immutable parts of a worker's Job as JSON: {name, completions, template}. Usage: SCOPE */}}
{{- define "rabbitmq-workers.worker.job" -}}
  {{- $replicas := int .componentValues.replicas -}}
  {{- $completions := eq $replicas 0 | ternary 0 (int .componentValues.completions) -}}
  {{- $job := dict "completions" $completions "template" (include "rabbitmq-workers.worker.template" .) -}}

  {{- /*
  Chart 0.5.0 gave the same Job another restartPolicy, and took its completions from `replicas`. Keep
  such a Job while it exists, because replacing it would publish every message again.
  */ -}}
  {{- $earlier := dict
        "completions" (eq $completions 1 | ternary $replicas $completions)
        "template" (replace "\n  restartPolicy: Never\n" "\n  restartPolicy: OnFailure\n" $job.template) -}}

  {{- range list $job $earlier -}}
    {{- /* A change needs a new Job. Its name becomes the pods' label job-name, which holds 63 characters. */ -}}
    {{- $hash := list (fromYaml .template) .completions | toJson | sha256sum | trunc 8 -}}
    {{- $name := dict "root" $.root "name" (print $.component "-" $hash) "length" 63 -}}
    {{- $_ := set . "name" (include "rabbitmq-workers.fittedName" $name) -}}
  {{- end -}}

  {{- $hasEarlier := lookup "batch/v1" "Job" .root.Release.Namespace $earlier.name -}}
  {{- empty $hasEarlier | ternary $job $earlier | toJson -}}
{{- end -}}
