{{- include "rabbitmq-workers.facts" . -}}
{{- $policy := .Values.networkPolicy -}}
{{- if and $policy.enabled .Values.broker.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "network" "suffix" "broker") | nindent 2 }}
spec:
  podSelector:
    {{- include "rabbitmq-workers.networkPolicy.pods" (dict "root" . "group" "broker") | nindent 4 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector:
            {{- include "rabbitmq-workers.networkPolicy.pods" (dict "root" . "group" "broker") | nindent 12 }}
      ports:
        {{- include "rabbitmq-workers.networkPolicy.clusterPorts" . | nindent 8 }}
    - from:
        - podSelector:
            {{- include "rabbitmq-workers.networkPolicy.pods" (dict "root" . "group" "workers") | nindent 12 }}
      ports:
        {{- include "rabbitmq-workers.networkPolicy.ports" (dict "root" . "for" "amqp") | trim | nindent 8 }}
    - from:
        - podSelector:
            {{- include "rabbitmq-workers.networkPolicy.pods" (dict "root" . "group" "reconciler") | nindent 12 }}
      ports:
        {{- include "rabbitmq-workers.networkPolicy.ports" (dict "root" . "for" "management") | trim | nindent 8 }}
        - port: 4369 # epmd
        - port: 25672 # Erlang distribution
    {{- range $purpose, $peers := $policy.from }}
    {{- $ports := include "rabbitmq-workers.networkPolicy.ports" (dict "root" $ "for" $purpose) }}
    {{- /* Skip a rule without peers or ports: an empty list would allow every peer, or every port. */}}
    {{- if and $peers $ports }}
    - from:
        {{- toYaml $peers | nindent 8 }}
      ports:
        {{- trim $ports | nindent 8 }}
    {{- end }}
    {{- end }}
  egress:
    {{- include "rabbitmq-workers.networkPolicy.dns" . | nindent 4 }}
    - to:
        - podSelector:
            {{- include "rabbitmq-workers.networkPolicy.pods" (dict "root" . "group" "broker") | nindent 12 }}
      ports:
        {{- include "rabbitmq-workers.networkPolicy.clusterPorts" . | nindent 8 }}
    {{- with $policy.egress.broker }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}

{{/* The ports on which the brokers reach each other. */}}
{{- define "rabbitmq-workers.networkPolicy.clusterPorts" -}}
- port: 4369 # epmd
- port: 25672 # Erlang distribution
- port: 6000 # stream replication
  endPort: 6500
- port: 35672 # replies to RabbitMQ's command-line tools
  endPort: 35682
{{- end }}
