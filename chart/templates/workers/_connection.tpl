{{/*
Workers read their URL and credentials from files, because Kubernetes updates mounted Secrets in
running pods, but never environment variables. The exception is a worker with `framework: none`,
which gets the URL, with the password in it, as a variable.
*/}}

{{/*
Prints how a worker reaches the broker, as JSON. It is empty if the worker has its own existingSecret. Usage: SCOPE
  url                     the URL with its virtual host, and with the password unless `credentials` is set
  credentials             {secret, usernameKey, passwordKey}: the password and an optional username
  urlFrom                 {secret, key}: where pods read the URL. If `url` is set, this is the
                          worker's own Secret, which secret.yaml creates
*/}}
{{- define "rabbitmq-workers.worker.connection" -}}
  {{- $facts := .root.facts -}}
  {{- $external := .root.Values.externalBroker -}}
  {{- $connection := dict "urlFrom" (dict "secret" (include "rabbitmq-workers.componentName" .) "key" "MQ_URL") -}}

  {{- if .componentValues.existingSecret -}}
    {{- $connection = dict -}}

  {{- else if .root.Values.broker.enabled -}}
    {{- /* Fall back to `worker` for an unknown user, so that checks.workerCredentials can report it. */ -}}
    {{- $user := get $facts.users .user | default $facts.users.worker -}}
    {{- $start := printf "%s://%s" $facts.listener.scheme (include "rabbitmq-workers.percentEncoded" $user.username) -}}
    {{- $path := include "rabbitmq-workers.vhostPath" .vhost -}}
    {{- $address := printf "%s:%v%s" $facts.broker $facts.listener.port $path -}}

    {{- if .hasFramework -}}
      {{- $_ := set $connection "url" (printf "%s@%s" $start $address) -}}
      {{- $_ := set $connection "credentials" $user.credentials -}}
    {{- else if $user.existingSecret -}}
      {{- $_ := set $connection "urlFrom" (dict "secret" $user.existingSecret "key" "connection_string") -}}
    {{- else -}}
      {{- $password := include "rabbitmq-workers.percentEncoded" $user.password -}}
      {{- $_ := set $connection "url" (printf "%s:%s@%s" $start $password $address) -}}
    {{- end -}}

  {{- else if $external.url -}}
    {{- $url := $external.url -}}
    {{- with .vhost -}}
      {{- $url = print (regexFind "^[a-z]+://[^/]+" $url) (include "rabbitmq-workers.vhostPath" .) -}}
    {{- end -}}
    {{- $_ := set $connection "url" $url -}}
    {{- with $external.existingSecret -}}
      {{- $_ := set $connection "credentials" (dict
            "secret" .
            "usernameKey" $external.secretKeys.username
            "passwordKey" $external.secretKeys.password) -}}
    {{- end -}}

  {{- else if $external.existingSecret -}}
    {{- $_ := set $connection "urlFrom" (dict "secret" $external.existingSecret "key" $external.secretKeys.url) -}}
  {{- end -}}
  {{- toJson $connection -}}
{{- end -}}

{{/*
Prints the workers' TLS settings as YAML. Both fields are empty if the system's CAs are enough:
  env                     variables that point to the mounted files
  sources                 sources of the projected volume with those files
*/}}
{{- define "rabbitmq-workers.clientTls" -}}
{{- $external := .Values.externalBroker.tls -}}
{{- $keys := $external.secretKeys -}}
{{- $caSecret := $external.existingSecret -}}
{{- $clientSecret := and $keys.certificate $external.existingSecret -}}
{{- $serverName := $external.serverName -}}
{{- if .Values.broker.enabled -}}
  {{- $tls := .Values.broker.tls -}}
  {{- $keys = .facts.tls.keys -}}
  {{- $caSecret = and $tls.enabled .facts.tls.server -}}
  {{- $clientSecret = and $tls.enabled $tls.verifyClients .facts.tls.client -}}
  {{- $serverName = .facts.tls.serverName -}}
{{- end -}}
{{- $hasCa := and $caSecret $keys.ca -}}

env:
  {{- if $hasCa }}
  MQ_TLS_CA: /run/secrets/broker-tls/ca.crt
  {{- end }}
  {{- if $clientSecret }}
  MQ_TLS_CERT: /run/secrets/broker-tls/tls.crt
  MQ_TLS_KEY: /run/secrets/broker-tls/tls.key
  {{- end }}
  {{- with $serverName }}
  MQ_TLS_SERVER_NAME: {{ quote . }}
  {{- end }}
sources:
  {{- if $hasCa }}
  - secret:
      name: {{ quote $caSecret }}
      items:
        - {key: {{ quote $keys.ca }}, path: ca.crt}
  {{- end }}
  {{- if $clientSecret }}
  - secret:
      name: {{ quote $clientSecret }}
      items:
        - {key: {{ quote $keys.certificate }}, path: tls.crt}
        - {key: {{ quote $keys.key }}, path: tls.key}
  {{- end }}
{{- end -}}

{{/*
Prints a non-empty string if the worker's env points to a certificate or to credentials on the named
volume. The test pod and the CronJobs keep such a volume.
Usage: dict "worker" SCOPE "name" NAME
*/}}
{{- define "rabbitmq-workers.worker.needsVolume" -}}
  {{- $values := .worker.componentValues -}}
  {{- $paths := pick $values.env
        "MQ_TLS_CA" "MQ_TLS_CERT" "MQ_TLS_KEY" "MQ_SECRETS_DIR" "SSL_CERT_FILE" "SSL_CERT_DIR" "PIP_CERT" -}}
  {{- $mounts := include "rabbitmq-workers.rendered" (dict "root" .worker.root "value" $values.extraVolumeMounts) -}}

  {{- range $mount := fromYamlArray $mounts -}}
    {{- range $path := $paths -}}
      {{- $isInMount := hasPrefix (printf "%s/" (clean $mount.mountPath)) (printf "%v/" $path) -}}
      {{- if and (eq $mount.name $.name) $isInMount }}true{{ end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* Prints the virtual host in externalBroker.url; nothing if the URL is in a Secret, or invalid. Usage: root */}}
{{- define "rabbitmq-workers.externalVhost" -}}
  {{- $url := .Values.externalBroker.url -}}
  {{- if regexMatch "^[a-z]+://[^/]+(/([^/?#%[:cntrl:]]|%[0-9a-fA-F]{2})*)?$" $url -}}
    {{- $path := regexReplaceAll "^[a-z]+://[^/]+/?" $url "" -}}
    {{- (urlParse (printf "amqp://host/%s" $path)).path | trimPrefix "/" | default "/" -}}
  {{- end -}}
{{- end -}}
