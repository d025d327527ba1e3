{{/*
The sidecar that runs RabbitMQ's command-line tools for charts/runtime/admin/brokers/tools.py. The
tools connect as an Erlang node, so the sidecar has the brokers' image, settings and certificate.
*/}}

{{/* The tools container. Usage: dict "root" $ "componentValues" VALUES */}}
{{- define "rabbitmq-workers.tools.container" -}}
- name: tools
  image: {{ include "rabbitmq-workers.broker.image" .root | quote }}
  imagePullPolicy: {{ .root.Values.broker.image.pullPolicy }}
  command: [bash, /code/admin/brokers/tools.sh]
  {{- $firstBroker := include "rabbitmq-workers.broker.host" (dict "root" .root "ordinal" 0) }}
  {{- $env := dict
        "ERL_MAX_PORTS" "1024"
        "HOME" "/run/tools"
        "POD_IPS" (dict "fieldRef" (dict "fieldPath" "status.podIPs"))
        "RABBITMQ_CONF_ENV_FILE" "/etc/rabbitmq/conf.d/environment.sh"
        "RABBITMQ_NODENAME" (printf "rabbit@%s" $firstBroker)
        "RABBITMQ_USE_LONGNAME" "true" }}
  {{- include "rabbitmq-workers.env" (list $env) | nindent 2 }}
  {{- include "rabbitmq-workers.resourcesAndSecurity" .componentValues | nindent 2 }}
  volumeMounts:
    - name: code
      mountPath: /code/admin
    - name: secrets
      mountPath: /run/secrets/rabbitmq
    - name: tools
      mountPath: /run/tools
    - name: config
      mountPath: /etc/rabbitmq/conf.d
    {{- if include "rabbitmq-workers.tools.needsCertificate" .root }}
    - name: tls
      mountPath: /run/secrets/rabbitmq-tls
    {{- end }}
{{- end -}}

{{/*
The tools container's volumes. The ConfigMap and the Secret are optional, because a hook may run
before they exist.
Usage: root
*/}}
{{- define "rabbitmq-workers.tools.volumes" -}}
# In memory, because it holds the cookie.
- name: tools
  emptyDir:
    medium: Memory
    sizeLimit: 16Mi
- name: config
  configMap:
    name: {{ .facts.broker }}
    optional: true
{{- if include "rabbitmq-workers.tools.needsCertificate" . }}
- name: tls
  secret:
    {{- include "rabbitmq-workers.broker.certificateSource" . | nindent 4 }}
    optional: true
{{- end }}
{{- end -}}

{{/* Prints "true" if the tools need the brokers' certificate to connect. Usage: root */}}
{{- define "rabbitmq-workers.tools.needsCertificate" -}}
  {{- if and .Values.broker.tls.enabled .Values.broker.tls.interNode }}true{{ end -}}
{{- end -}}
