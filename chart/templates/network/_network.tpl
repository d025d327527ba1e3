{{/* A NetworkPolicy up to its spec. Usage: dict "root" $ "suffix" "dns" */}}
{{- define "rabbitmq-workers.networkPolicy.head" -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (dict "component" "network") .) | nindent 2 }}
{{- end -}}

{{/* Selects the broker pods, or with "NotIn" the release's other pods. Usage: dict "root" $ "operator" "In" */}}
{{- define "rabbitmq-workers.networkPolicy.brokers" -}}
podSelector:
  matchLabels:
    {{- .root.facts.releaseLabels | nindent 4 }}
  matchExpressions:
    - key: app.kubernetes.io/component
      operator: {{ .operator }}
      values: [broker]
{{- end -}}

{{/* Selects the pods of some components. Usage: dict "root" $ "names" LIST */}}
{{- define "rabbitmq-workers.networkPolicy.components" -}}
podSelector:
  matchLabels:
    {{- .root.facts.releaseLabels | nindent 4 }}
  matchExpressions:
    - key: app.kubernetes.io/component
      operator: In
      values: [{{ join ", " .names }}]
{{- end -}}

{{/* The broker ports for a key of networkPolicy.from. Usage: dict "root" $ "for" "amqp" */}}
{{- define "rabbitmq-workers.networkPolicy.ports" -}}
{{- range .root.facts.ports }}
{{- if eq $.for .for }}
- protocol: TCP
  port: {{ .number }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Ports between brokers: epmd, distribution, stream replication, and replies to CLI tools. */}}
{{- define "rabbitmq-workers.networkPolicy.betweenPorts" -}}
- protocol: TCP
  port: 4369
- protocol: TCP
  port: 25672
- protocol: TCP
  port: 6000
  endPort: 6500
- protocol: TCP
  port: 35672
  endPort: 35682
{{- end -}}
