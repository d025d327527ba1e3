{{- include "rabbitmq-workers.facts" . -}}
{{- if and .Values.broker.enabled (not .Values.broker.auth.existingSecret) -}}
{{- $reference := dict "root" . "name" .facts.broker "key" "erlang-cookie" -}}
{{- $liveCookie := include "rabbitmq-workers.lookup.secretValue" $reference -}}
apiVersion: v1
kind: Secret
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "broker") | nindent 2 }}
type: Opaque
stringData:
  erlang-cookie: {{ or .Values.broker.auth.erlangCookie $liveCookie (randAlphaNum 32) | quote }}
  username: {{ quote .facts.users.administrator.username }}
  password: {{ quote .facts.users.administrator.password }}
  worker-username: {{ quote .facts.users.worker.username }}
  worker-password: {{ quote .facts.users.worker.password }}
  {{- if .facts.scaler }}
  scaler-username: {{ quote .facts.users.scaler.username }}
  scaler-password: {{ quote .facts.users.scaler.password }}
  {{- end }}
{{- end }}
