{{- include "rabbitmq-workers.facts" . -}}
{{- range .facts.workers }}
{{- if not .isJob }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- $metadata := merge (dict "labels" .componentValues.labels "annotations" .componentValues.annotations) . }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
spec:
  {{- if eq .componentValues.autoscaling.type "none" }}
  replicas: {{ int .componentValues.replicas }}
  {{- end }}
  {{- $rollout := pick .componentValues "minReadySeconds" "progressDeadlineSeconds" "revisionHistoryLimit" }}
  {{- range $field, $number := $rollout }}
  {{ $field }}: {{ int $number }}
  {{- end }}
  {{- $probes := include "rabbitmq-workers.worker.probes" . | fromYaml }}
  {{- if not (or $probes.readinessProbe (hasKey .componentValues "minReadySeconds")) }}
  # Without a readiness probe, a pod is ready as soon as it starts. One that then crashes must not replace a healthy one.
  minReadySeconds: 15
  {{- end }}
  {{- $strategy := .componentValues.strategy | default dict }}
  {{- if not (or $strategy.rollingUpdate (eq (toString $strategy.type) "Recreate")) }}
    {{- /* If Kubernetes filled in this default, Helm 4 couldn't remove it to switch to Recreate. */}}
    {{- $default := dict "type" "RollingUpdate" "rollingUpdate" (dict "maxSurge" "25%" "maxUnavailable" "25%") }}
    {{- $strategy = mergeOverwrite $default $strategy }}
  {{- end }}
  strategy:
    {{- toYaml $strategy | nindent 4 }}
  selector:
    matchLabels:
      {{- include "rabbitmq-workers.selectorLabels" . | nindent 6 }}
  template:
    {{- include "rabbitmq-workers.worker.template" . | nindent 4 }}
{{- end }}
{{- end }}
