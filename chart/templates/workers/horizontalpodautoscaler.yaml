{{- include "rabbitmq-workers.facts" . -}}
{{- range $worker := .facts.workers }}
{{- with .componentValues.autoscaling }}
{{- if eq .type "hpa" }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  {{- include "rabbitmq-workers.metadata" $worker | nindent 2 }}
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: {{ include "rabbitmq-workers.componentName" $worker }}
  minReplicas: {{ int .minReplicas }}
  maxReplicas: {{ int .maxReplicas }}
  {{- with .behavior }}
  behavior:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  metrics:
    {{- if .hpa.metrics }}
    {{- toYaml .hpa.metrics | nindent 4 }}
    {{- else }}
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: {{ int .hpa.targetCPUUtilizationPercentage }}
    {{- end }}
    {{- with .hpa.targetMemoryUtilizationPercentage }}
    - type: Resource
      resource:
        name: memory
        target:
          type: Utilization
          averageUtilization: {{ int . }}
    {{- end }}
{{- end }}
{{- end }}
{{- end }}
