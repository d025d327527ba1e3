{{- include "rabbitmq-workers.facts" . -}}
{{- with .Values.monitoring.podMonitor -}}
{{- if and .enabled $.facts.scrapedWorkers -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- $metadata := merge (pick . "labels" "annotations") (dict "root" $ "component" "workers") }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- $.facts.releaseLabels | nindent 6 }}
    matchExpressions:
      - key: app.kubernetes.io/component
        operator: In
        values:
          {{- range $.facts.scrapedWorkers }}
          - {{ quote .component }}
          {{- end }}
  podMetricsEndpoints:
    - port: metrics
      interval: {{ .interval }}
      scrapeTimeout: {{ .scrapeTimeout }}
      relabelings:
        # Alerts and dashboards identify workers by this label.
        - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component]
          targetLabel: worker
        {{- with .relabelings }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .metricRelabelings }}
      metricRelabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
