{{- include "rabbitmq-workers.facts" . -}}
{{- $policy := .Values.networkPolicy -}}
{{- if $policy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "network" "suffix" "workers") | nindent 2 }}
spec:
  podSelector:
    {{- include "rabbitmq-workers.networkPolicy.pods" (dict "root" . "group" "workers") | nindent 4 }}
  policyTypes: [Ingress, Egress]
  {{- $ports := list }}
  {{- range .facts.scrapedWorkers }}
    {{- $ports = append $ports .metricsPort }}
  {{- end }}
  {{- with and $ports $policy.from.metrics }}
  ingress:
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        {{- range uniq $ports }}
        - port: {{ . }}
        {{- end }}
  {{- end }}
  egress:
    {{- include "rabbitmq-workers.networkPolicy.dns" . | nindent 4 }}
    {{- if .Values.broker.enabled }}
    - to:
        - podSelector:
            {{- include "rabbitmq-workers.networkPolicy.pods" (dict "root" . "group" "broker") | nindent 12 }}
      ports:
        {{- include "rabbitmq-workers.networkPolicy.ports" (dict "root" . "for" "amqp") | trim | nindent 8 }}
    {{- else }}
    - ports:
        {{- range $policy.externalBroker.ports }}
        - port: {{ . }}
        {{- end }}
      {{- with $policy.externalBroker.to }}
      to:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- with $policy.egress.workers }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
