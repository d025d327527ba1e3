{{/* The fields of a `secret` volume with the brokers' certificate. Usage: root */}}
{{- define "rabbitmq-workers.broker.certificateSource" -}}
secretName: {{ quote .facts.tls.server }}
defaultMode: 0440
items:
  {{- $keys := .facts.tls.keys }}
  {{- range $path, $key := dict "tls.crt" $keys.certificate "tls.key" $keys.key "ca.crt" $keys.ca }}
  {{- if $key }}
  - key: {{ quote $key }}
    path: {{ $path }}
  {{- end }}
  {{- end }}
{{- end -}}

{{/* Claim templates are immutable, so this leaves out commonLabels and version labels. */}}
{{- define "rabbitmq-workers.broker.volumeClaim" -}}
{{- with .Values.broker.persistence -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data
  labels:
    {{- include "rabbitmq-workers.selectorLabels" (dict "root" $ "component" "broker") | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  accessModes:
    {{- range .accessModes }}
    - {{ . }}
    {{- end }}
  {{- with .storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .size }}
{{- end }}
{{- end -}}
