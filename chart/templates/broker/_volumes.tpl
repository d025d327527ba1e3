{{/* Where the Erlang cookie is, as YAML: {secret, key}. Usage: root */}}
{{- define "rabbitmq-workers.cookie" -}}
{{- with .Values.broker.auth -}}
{{- if .existingSecret -}}
secret: {{ quote .existingSecret }}
key: {{ quote .secretKeys.erlangCookie }}
{{- else -}}
secret: {{ $.facts.broker }}
key: erlang-cookie
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "rabbitmq-workers.broker.volumes" -}}
- name: config
  configMap:
    name: {{ .facts.broker }}
{{- $cookie := include "rabbitmq-workers.cookie" . | fromYaml }}
- name: secrets
  secret:
    secretName: {{ quote $cookie.secret }}
    defaultMode: 0440
    items:
      - key: {{ quote $cookie.key }}
        path: erlang-cookie
# In memory, because it holds the cookie.
- name: home
  emptyDir:
    medium: Memory
    sizeLimit: 64Mi
{{- with .Values.broker }}
{{- if not (include "rabbitmq-workers.hasOwnTmp" (dict "root" $ "values" .)) }}
- name: tmp
  emptyDir: {}
{{- end }}
{{- if .tls.enabled }}
- name: tls
  secret:
    {{- include "rabbitmq-workers.broker.certificateSource" $ | nindent 4 }}
{{- end }}
{{- if not .persistence.enabled }}
- name: data
  emptyDir: {}
{{- else if .persistence.existingClaim }}
- name: data
  persistentVolumeClaim:
    claimName: {{ quote .persistence.existingClaim }}
{{- end }}
{{- with .extraVolumes }}
{{ include "rabbitmq-workers.rendered" (dict "root" $ "value" .) }}
{{- end }}
{{- end }}
{{- end -}}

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
