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
      {{- /* Both endpoints share a Service, pod and port. Without a distinct label, metrics such as `up` would
             collide. */}}
      {{- $isDetailed := eq $path "/metrics/detailed" }}
      {{- $endpointLabel := $isDetailed | ternary (list (dict "targetLabel" "endpoint" "replacement" "detailed")) list }}
      {{- with concat $endpointLabel $monitor.relabelings }}
      relabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- /* Both report rabbitmq_identity_info. RabbitMQ's own dashboards join on it, and fail on a duplicate. */}}
      {{- $keepDetailed := dict "action" "keep" "sourceLabels" (list "__name__") "regex" "rabbitmq_(detailed|cluster)_.+" }}
      {{- with concat ($isDetailed | ternary (list $keepDetailed) list) $monitor.metricRelabelings }}
      metricRelabelings:
        {{- toYaml . | nindent 8 }}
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
