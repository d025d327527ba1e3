{{/*
The init container that keeps a worker with `framework: none` from crashing while the release's
broker starts. It uses the Python image, because the worker's own image may have no shell.
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.worker.waitContainer" -}}
{{- $facts := .root.facts -}}
{{- $url := dict "secretKeyRef" (dict "name" .connection.urlFrom.secret "key" .connection.urlFrom.key) -}}

{{- /*
If the pod sets no runAsUser, give this container the admin pods' user. The worker's image may have
a non-root USER, but the Python image runs as root, which runAsNonRoot refuses.
*/ -}}
{{- $values := pick .values "resources" "securityContext" | deepCopy -}}
{{- if not (hasKey (.values.podSecurityContext | default dict) "runAsUser") -}}
{{- $user := pick ($facts.admin.podSecurityContext | default dict) "runAsUser" -}}
{{- $values = merge $values (dict "securityContext" $user) -}}
{{- end -}}

- name: wait-for-broker
  {{- include "rabbitmq-workers.admin.image" .root | nindent 2 }}
  command: [python3, -I, -c]
  args:
    - {{ .root.Subcharts.runtime.Files.Get "installer/wait_for_login.py" | toJson }}
    - {{ quote $facts.broker }}
    - {{ quote $facts.listener.port }}
  {{- include "rabbitmq-workers.env" (list $facts.clientTls.env (dict "MQ_URL" $url)) | nindent 2 }}
  {{- include "rabbitmq-workers.resourcesAndSecurity" $values | nindent 2 }}
  {{- if $facts.clientTls.sources }}
  volumeMounts:
    - name: broker-tls
      mountPath: /run/secrets/broker-tls
  {{- end }}
{{- end -}}
