{{- include "rabbitmq-workers.facts" . -}}
{{- $monitor := .Values.monitoring.serviceMonitor -}}
{{- if and .Values.broker.enabled $monitor.enabled -}}
{{- $scope := dict "root" . "component" "broker" -}}
{{- $tls := .Values.broker.tls -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (pick $monitor "labels" "annotations") $scope) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "rabbitmq-workers.selectorLabels" $scope | nindent 6 }}
  endpoints:
    {{- range $path := $monitor.detailed.enabled | ternary (list "/metrics" "/metrics/detailed") (list "/metrics") }}
    - port: {{ $tls.enabled | ternary "metrics-tls" "metrics" }}
      path: {{ $path }}
      interval: {{ $monitor.interval }}
      scrapeTimeout: {{ $monitor.scrapeTimeout }}
      {{- if $tls.enabled }}
      scheme: https
      tlsConfig:
        serverName: {{ $.facts.tls.serverName | default $.facts.broker | quote }}
        {{- with $.facts.tls.keys.ca }}
        ca:
          secret:
            name: {{ quote $.facts.tls.server }}
            key: {{ quote . }}
        {{- end }}
      {{- end }}
      {{- $isDetailed := eq $path "/metrics/detailed" }}
      {{- if or $.facts.hiddenMetrics $isDetailed $monitor.relabelings }}
      relabelings:
        {{- /* The alerts and dashboards select the brokers' Service, and not the one with the metrics. */}}
        {{- range empty $.facts.hiddenMetrics | ternary list (list "service" "job") }}
        - replacement: {{ quote $.facts.broker }}
          targetLabel: {{ . }}
        {{- end }}
        {{- if $isDetailed }}
        {{- /*
        Both endpoints share a Service, pod and port. Without a distinct label, metrics such as `up`
        would collide.
        */}}
        - replacement: detailed
          targetLabel: endpoint
        {{- end }}
        {{- with $monitor.relabelings }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
      {{- if or $isDetailed $monitor.metricRelabelings }}
      metricRelabelings:
        {{- if $isDetailed }}
        {{- /*
        Both endpoints report rabbitmq_identity_info. RabbitMQ's own dashboards join on that metric,
        and fail on a duplicate.
        */}}
        - action: keep
          regex: rabbitmq_(detailed|cluster)_.+
          sourceLabels: [__name__]
        {{- end }}
        {{- with $monitor.metricRelabelings }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
      {{- if $isDetailed }}
      params:
        family:
          {{- toYaml $monitor.detailed.families | nindent 10 }}
        {{- with $monitor.detailed.vhosts }}
        vhost:
          {{- toYaml . | nindent 10 }}
        {{- end }}
      {{- end }}
    {{- end }}
{{- end }}

{{- if and .facts.hasReconciler $monitor.enabled }}
{{- $scope := dict "root" . "component" "reconciler" }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (pick $monitor "labels" "annotations") $scope) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "rabbitmq-workers.selectorLabels" $scope | nindent 6 }}
  endpoints:
    - port: metrics
      interval: {{ $monitor.interval }}
      scrapeTimeout: {{ $monitor.scrapeTimeout }}
      {{- with $monitor.relabelings }}
      relabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
