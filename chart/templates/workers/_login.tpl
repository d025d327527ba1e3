{{/*
Workers read their URL and credentials from files, because Kubernetes updates mounted Secrets in running pods but never
updates environment variables. Only with framework none is the URL a variable, and then it includes the password.
*/}}

{{/* Prints `.facts.connection` as JSON, with the worker's own login if it has a `user`. Usage: SCOPE */}}
{{- define "rabbitmq-workers.worker.connection" -}}
{{- $facts := .root.facts -}}
{{- $connection := $facts.connection -}}
{{- /* The checks report a user that doesn't exist. */ -}}
{{- with get ($facts.users | default dict) (.values.user | default "") -}}
{{- $username := include "rabbitmq-workers.percentEncoded" .username -}}
{{- $ownSecret := dict "secret" (printf "%s-user-%s" $facts.broker $.user) "usernameKey" "username" "passwordKey" "password" -}}
{{- $scheme := $facts.listener.scheme -}}
{{- $address := printf "%s:%v" $facts.broker $facts.listener.port -}}
{{- if $.hasFramework -}}
{{- $connection = dict "url" (printf "%s://%s@%s/" $scheme $username $address) "credentials" (.login | default $ownSecret) -}}
{{- else if .login -}}
{{- $connection = dict "urlFrom" (dict "secret" .login.secret "key" "connection_string") -}}
{{- else -}}
{{- $password := include "rabbitmq-workers.percentEncoded" .password -}}
{{- $connection = dict "url" (printf "%s://%s:%s@%s/" $scheme $username $password $address) -}}
{{- end -}}
{{- end -}}
{{- toJson $connection -}}
{{- end -}}

{{/* The worker's broker URL with its virtual host; empty if it comes from an existing Secret. Usage: SCOPE */}}
{{- define "rabbitmq-workers.worker.url" -}}
{{- $url := (include "rabbitmq-workers.worker.connection" . | fromJson).url | default "" -}}
{{- if and $url .vhost (or (ne .vhost "/") (not .root.Values.broker.enabled)) -}}
{{- regexFind "^[a-z]+://[^/]+" $url }}/{{ include "rabbitmq-workers.percentEncoded" .vhost -}}
{{- else -}}
{{- $url -}}
{{- end -}}
{{- end -}}

{{/* The URL without the password. Pods restart when this changes. Usage: SCOPE */}}
{{- define "rabbitmq-workers.worker.address" -}}
{{- if not .values.existingSecret -}}
{{- regexReplaceAll "(//[^:@/]*):[^@/]*@" (include "rabbitmq-workers.worker.url" .) "${1}@" -}}
{{- end -}}
{{- end -}}

{{/*
Prints how a worker with framework none gets MQ_URL, as JSON: a `secret` for envFrom, or a `url` for env. envFrom is
preferred, because env would silently override a URL in the worker's own envFrom. Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.worker.urlVariable" -}}
{{- $name := include "rabbitmq-workers.componentName" . -}}
{{- $from := (include "rabbitmq-workers.worker.connection" . | fromJson).urlFrom -}}
{{- if .values.existingSecret -}}
{{- dict "secret" .values.existingSecret | toJson -}}
{{- else if or $from (hasKey .values.env "MQ_URL") -}}
{{- $from = $from | default (dict "secret" $name "key" "MQ_URL") -}}
{{- dict "url" (dict "MQ_URL" (dict "secretKeyRef" (dict "name" $from.secret "key" $from.key))) | toJson -}}
{{- else -}}
{{- dict "secret" $name | toJson -}}
{{- end -}}
{{- end -}}

{{/* The volume with a worker's login. Each file is named after the variable it provides. Usage: SCOPE */}}
{{- define "rabbitmq-workers.worker.loginVolume" -}}
- name: login
  projected:
    sources:
      {{- if .values.existingSecret }}
      # Optional, because these can also be set as environment variables.
      - secret:
          name: {{ quote .values.existingSecret }}
          optional: true
          items:
            {{- range list "MQ_URL" "MQ_USERNAME" "MQ_PASSWORD" }}
            - key: {{ . }}
              path: {{ . }}
            {{- end }}
      {{- else }}
      {{- with include "rabbitmq-workers.worker.connection" . | fromJson }}
      {{- if .url }}
      - secret:
          name: {{ include "rabbitmq-workers.componentName" $ }}
          items:
            - key: MQ_URL
              path: MQ_URL
      {{- end }}
      {{- with .urlFrom }}
      - secret:
          name: {{ quote .secret }}
          items:
            - key: {{ quote .key }}
              path: MQ_URL
      {{- end }}
      {{- with .credentials }}
      - secret:
          name: {{ quote .secret }}
          optional: true
          items:
            - key: {{ quote .usernameKey }}
              path: MQ_USERNAME
      - secret:
          name: {{ quote .secret }}
          items:
            - key: {{ quote .passwordKey }}
              path: MQ_PASSWORD
      {{- end }}
      {{- end }}
      {{- end }}
{{- end -}}

{{/*
Sets `.facts.clientTls`, the workers' TLS settings. Both fields are empty if the system's CAs are enough:
  env                     variables that point to the mounted files
  sources                 sources of the projected volume with those files
*/}}
{{- define "rabbitmq-workers.facts.clientTls" -}}
{{- $external := .Values.externalBroker.tls -}}
{{- $keys := $external.secretKeys -}}
{{- $authority := $external.existingSecret -}}
{{- $login := and $keys.certificate $external.existingSecret -}}
{{- $serverName := $external.serverName -}}
{{- if .Values.broker.enabled -}}
{{- $tls := .Values.broker.tls -}}
{{- $keys = .facts.tls.keys -}}
{{- $authority = and $tls.enabled .facts.tls.server -}}
{{- $login = and $tls.enabled $tls.verifyClients .facts.tls.client -}}
{{- $serverName = .facts.tls.serverName -}}
{{- end -}}
{{- $env := dict -}}
{{- $sources := list -}}
{{- if and $authority $keys.ca -}}
{{- $_ := set $env "MQ_TLS_CA" "/run/secrets/broker-tls/ca.crt" -}}
{{- $items := list (dict "key" $keys.ca "path" "ca.crt") -}}
{{- $sources = append $sources (dict "secret" (dict "name" $authority "items" $items)) -}}
{{- end -}}
{{- if $login -}}
{{- $env = merge $env (dict "MQ_TLS_CERT" "/run/secrets/broker-tls/tls.crt" "MQ_TLS_KEY" "/run/secrets/broker-tls/tls.key") -}}
{{- $items := list (dict "key" $keys.certificate "path" "tls.crt") (dict "key" $keys.key "path" "tls.key") -}}
{{- $sources = append $sources (dict "secret" (dict "name" $login "items" $items)) -}}
{{- end -}}
{{- if $serverName }}{{ $_ := set $env "MQ_TLS_SERVER_NAME" $serverName }}{{ end -}}
{{- $_ := set .facts "clientTls" (dict "env" $env "sources" $sources) -}}
{{- end -}}

{{/* Prints something if the worker's env names a certificate or a login on this volume. Usage: dict "worker" SCOPE "name" NAME */}}
{{- define "rabbitmq-workers.worker.needsVolume" -}}
{{- $values := .worker.values -}}
{{- $paths := pick $values.env "MQ_TLS_CA" "MQ_TLS_CERT" "MQ_TLS_KEY" "MQ_SECRETS_DIR" "SSL_CERT_FILE" "SSL_CERT_DIR" "PIP_CERT" -}}
{{- range $mount := include "rabbitmq-workers.rendered" (dict "root" .worker.root "value" $values.extraVolumeMounts) | fromYamlArray -}}
{{- range $path := $paths -}}
{{- if and (eq $mount.name $.name) (hasPrefix (printf "%s/" (clean $mount.mountPath)) (printf "%v/" $path)) }}true{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
