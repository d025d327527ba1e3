{{/*
The init container that holds back a worker with `framework: none` until the broker has its user
and its queues. It uses the Python image, because the worker's own image may have no shell.
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.worker.waitContainer" -}}
{{- $facts := .root.facts -}}
{{- $url := dict "secretKeyRef" (dict "name" .connection.urlFrom.secret "key" .connection.urlFrom.key) -}}
{{- $env := dict "MQ_URL" $url -}}
{{- /* Optional, because an old revision's pod may start after an upgrade has removed its key. */ -}}
{{- range $name, $key := dict "QUEUES" "queues" "CONFIGURE" (print "configure." .component) -}}
  {{- $reference := dict "name" (print $facts.fullname "-worker-queues") "key" $key "optional" true -}}
  {{- $_ := set $env $name (dict "configMapKeyRef" $reference) -}}
{{- end -}}

{{- /*
If the pod sets no runAsUser, give this container the reconciler's user. The worker's image may have
a non-root USER, but the Python image runs as root, which runAsNonRoot refuses.
*/ -}}
{{- $values := pick .componentValues "resources" "securityContext" | deepCopy -}}
{{- if not (hasKey (.componentValues.podSecurityContext | default dict) "runAsUser") -}}
  {{- $user := pick ($facts.reconcilerPod.podSecurityContext | default dict) "runAsUser" -}}
  {{- $values = merge $values (dict "securityContext" $user) -}}
{{- end -}}

- name: wait-for-broker
  {{- include "rabbitmq-workers.reconciler.image" .root | nindent 2 }}
  command: [python3, -I, -c]
  args:
    - {{ .root.Subcharts.runtime.Files.Get "installer/wait_for_broker.py" | toJson }}
    - {{ quote $facts.broker }}
    - {{ quote $facts.listener.port }}
  {{- include "rabbitmq-workers.env" (list $facts.clientTls.env $env) | nindent 2 }}
  {{- include "rabbitmq-workers.resourcesAndSecurity" $values | nindent 2 }}
  {{- if $facts.clientTls.sources }}
  volumeMounts:
    - name: broker-tls
      mountPath: /run/secrets/broker-tls
  {{- end }}
{{- end -}}
