{{- include "rabbitmq-workers.facts" . -}}
{{- $policy := .Values.networkPolicy -}}
{{- if and $policy.enabled .facts.hasReconciler -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "network" "suffix" "admin") | nindent 2 }}
spec:
  podSelector:
    {{- include "rabbitmq-workers.networkPolicy.pods" (dict "root" . "group" "reconciler") | nindent 4 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector:
            {{- include "rabbitmq-workers.networkPolicy.pods" (dict "root" . "group" "reconciler") | nindent 12 }}
        {{- with $policy.from.metrics }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        - port: 8080 # the reconciler's status and metrics
  egress:
    {{- include "rabbitmq-workers.networkPolicy.dns" . | nindent 4 }}
    - to:
        - podSelector:
            {{- include "rabbitmq-workers.networkPolicy.pods" (dict "root" . "group" "reconciler") | nindent 12 }}
      ports:
        - port: 8080
    {{- if .Values.broker.enabled }}
    - to:
        - podSelector:
            {{- include "rabbitmq-workers.networkPolicy.pods" (dict "root" . "group" "broker") | nindent 12 }}
      ports:
        {{- include "rabbitmq-workers.networkPolicy.ports" (dict "root" . "for" "management") | trim | nindent 8 }}
        - port: 4369 # epmd
        - port: 25672 # Erlang distribution
    {{- else }}
    - ports:
        {{- range $policy.externalBroker.managementPorts }}
        - port: {{ . }}
        {{- end }}
      {{- with $policy.externalBroker.to }}
      to:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- /*
    Extra egress, such as for a service mesh's sidecar. The reconciler and the guard hold the Erlang
    cookie, so they get the brokers' extra rules, not the workers'.
    */}}
    {{- with $policy.egress.broker }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
