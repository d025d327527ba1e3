{{- include "rabbitmq-workers.facts" . -}}
{{- $budget := .Values.broker.podDisruptionBudget -}}
{{- if and .Values.broker.enabled $budget.enabled (gt .facts.replicas 1) -}}
{{- $scope := dict "root" . "component" "broker" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "rabbitmq-workers.metadata" $scope | nindent 2 }}
spec:
  maxUnavailable: {{ $budget.maxUnavailable }}
  unhealthyPodEvictionPolicy: {{ $budget.unhealthyPodEvictionPolicy }}
  selector:
    matchLabels:
      {{- include "rabbitmq-workers.selectorLabels" $scope | nindent 6 }}
{{- end }}
