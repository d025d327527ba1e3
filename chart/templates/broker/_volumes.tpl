{{- define "rabbitmq-workers.broker.volumes" -}}
- name: config
  configMap:
    name: {{ .facts.broker }}
- name: secrets
  projected:
    defaultMode: 0440
    sources:
      {{- /* Input for start.sh. The chart's definitions share one Secret, so adding some doesn't restart the pod.
             Users and extra definitions are optional, so a missing Secret doesn't block it. */}}
      {{- $auth := .Values.broker.auth }}
      - secret:
          name: {{ $auth.existingSecret | default .facts.broker | quote }}
          items:
            - key: {{ empty $auth.existingSecret | ternary "erlang-cookie" $auth.secretKeys.erlangCookie | quote }}
              path: erlang-cookie
      - secret:
          name: {{ .facts.broker }}-definitions
      {{- range $name, $user := .facts.users }}
      {{- with .login }}
      - secret:
          name: {{ quote .secret }}
          optional: true
          items:
            - key: {{ quote .usernameKey }}
              path: users/{{ $name }}/username
            - key: {{ quote .passwordKey }}
              path: users/{{ $name }}/password
      {{- end }}
      {{- end }}
      {{- with .Values.broker.definitions }}
      {{- if .existingSecret }}
      - secret:
          name: {{ quote .existingSecret }}
          optional: true
          items:
            - key: {{ quote .secretKey }}
              path: definitions.json
      {{- end }}
      {{- end }}
# In memory, because it holds every password in plain text.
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
    secretName: {{ quote $.facts.tls.server }}
    defaultMode: 0440
    items:
      {{- $keys := $.facts.tls.keys }}
      {{- range $path, $key := dict "tls.crt" $keys.certificate "tls.key" $keys.key "ca.crt" $keys.ca }}
      {{- if $key }}
      - key: {{ quote $key }}
        path: {{ $path }}
      {{- end }}
      {{- end }}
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
