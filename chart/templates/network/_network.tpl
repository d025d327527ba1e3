{{/*
A pod selector for one of three groups: broker, reconciler or workers. Each pod of the release is in
exactly one group, so none escapes the NetworkPolicies. `workers` selects every pod that the other
two don't, such as those of CronJobs.
Usage: dict "root" $ "group" (broker, reconciler or workers)
*/}}
{{- define "rabbitmq-workers.networkPolicy.pods" -}}
{{- $reconcilerPods := "await, doctor, guard, reconciler" -}}
matchLabels:
  {{- .root.facts.releaseLabels | nindent 2 }}
matchExpressions:
  - key: app.kubernetes.io/component
    {{- if eq .group "broker" }}
    operator: In
    values: [broker]
    {{- else if eq .group "reconciler" }}
    operator: In
    values: [{{ $reconcilerPods }}]
    {{- else }}
    operator: NotIn
    values: [broker, {{ $reconcilerPods }}]
    {{- end }}
{{- end -}}

{{/* The broker's ports for a key of networkPolicy.from. Usage: dict "root" $ "for" "amqp" */}}
{{- define "rabbitmq-workers.networkPolicy.ports" -}}
{{- range .root.facts.ports }}
{{- if eq $.for .for }}
- port: {{ .number }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
The egress rule for DNS. A NetworkPolicy matches the port of the DNS server's pod, not of its
Service, and on OpenShift that is 5353.
Usage: root
*/}}
{{- define "rabbitmq-workers.networkPolicy.dns" -}}
- ports:
    - port: 53
      protocol: UDP
    - port: 53
    - port: 5353
      protocol: UDP
    - port: 5353
  {{- with .Values.networkPolicy.dns }}
  to:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end -}}
