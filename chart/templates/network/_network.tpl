{{/*
Selects one of three groups. Each pod of the release is in exactly one, so none escapes its NetworkPolicy: the workers' group
has all the rest, such as CronJobs. Usage: dict "root" $ "group" (broker, admin or workers)
*/}}
{{- define "rabbitmq-workers.networkPolicy.pods" -}}
{{- $admin := "await, doctor, guard, reconciler" -}}
matchLabels:
  {{- .root.facts.releaseLabels | nindent 2 }}
matchExpressions:
  - key: app.kubernetes.io/component
    {{- if eq .group "broker" }}
    operator: In
    values: [broker]
    {{- else if eq .group "admin" }}
    operator: In
    values: [{{ $admin }}]
    {{- else }}
    operator: NotIn
    values: [broker, {{ $admin }}]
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

{{/* The egress rule for DNS. A policy sees the port of the server's pod, which is 5353 on OpenShift. Usage: root */}}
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
