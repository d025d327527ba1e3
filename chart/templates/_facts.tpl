{{/*
Computes what the templates share, once per render, and stores it in the root context as `.facts`:
  fullname, broker        the prefix of every name; the name of the broker's objects
  releaseLabels           the labels of every pod in the release, as YAML
  labels, labelsText      the other labels of every object, as a map and as YAML
  liveStatefulSet         the brokers' StatefulSet, if Helm can reach the cluster
  terminating             whether that is being deleted
  tls                     {server, client, keys, serverName, names}: the broker's certificates
  ports                   client ports: {name, number, protocol, for}, where `for` is a key of networkPolicy.from
  listener                {scheme, port}: the AMQP listener that clients should use
  management              {scheme, port, number, path}: the management API, for probes and monitoring
  uiPort                  {name, number}: the management port for an Ingress or gateway
  version                 the RabbitMQ version to install; empty if unknown
  rabbitmq                the definitions that RabbitMQ accepts; loaded on demand
  memory                  {limit, watermark}: bytes as strings; empty if unknown
  workers, scaler         the enabled workers; whether KEDA needs the chart's monitoring user
  consumers               the consumers of each queue, by queue name
  missingImage            what to set, if nodes cannot pull the worker image
  queueVhosts             the virtual host of each worker queue, by queue name
  credentials             the data of the broker's Secret; empty with an existing Secret
  connection              how the workers reach the broker, see below
  externalPorts           the unique ports in externalBroker.url, as strings
  clientTls               {env, sources}: the workers' TLS settings
With broker.enabled, also:
  users                   the broker's users
  queues                  every queue, in the format of `queues`; _retries.tpl adds to it
  topology, policies      RabbitMQ definitions: the chart's, and those from `policies`
Every manifest template starts with: include "rabbitmq-workers.facts" .
*/}}
{{- define "rabbitmq-workers.facts" -}}
{{- if not (hasKey . "facts") -}}
{{- $_ := set .Values "global" (.Values.global | default dict) -}}
{{- /* A later values file can remove an entry by setting it to null. */ -}}
{{- range $entries := pick .Values "queues" "exchanges" "policies" "users" "workers" -}}
{{- range $name, $entry := $entries }}{{ if kindIs "invalid" $entry }}{{ $_ := unset $entries $name }}{{ end }}{{ end -}}
{{- end -}}
{{- $fullname := include "rabbitmq-workers.fullname" . -}}
{{- $_ := set . "facts" (dict "fullname" $fullname "broker" (printf "%s-broker" $fullname)) -}}
{{- $present := lookup "apps/v1" "StatefulSet" .Release.Namespace .facts.broker -}}
{{- $_ := set .facts "terminating" (hasKey ($present.metadata | default dict) "deletionTimestamp") -}}
{{- $_ := set .facts "liveStatefulSet" (.facts.terminating | ternary dict $present) -}}
{{- include "rabbitmq-workers.facts.labels" . -}}
{{- include "rabbitmq-workers.facts.listeners" . -}}
{{- include "rabbitmq-workers.facts.tls" . -}}
{{- include "rabbitmq-workers.facts.memory" . -}}
{{- $_ := set .facts "version" (include "rabbitmq-workers.broker.version" .) -}}
{{- include "rabbitmq-workers.facts.workers" . -}}
{{- include "rabbitmq-workers.facts.consumers" . -}}
{{- include "rabbitmq-workers.facts.missingImage" . -}}
{{- include "rabbitmq-workers.facts.connection" . -}}
{{- include "rabbitmq-workers.facts.clientTls" . -}}
{{- if .Values.broker.enabled -}}
{{- include "rabbitmq-workers.facts.users" . -}}
{{- include "rabbitmq-workers.facts.queues" . -}}
{{- include "rabbitmq-workers.facts.retries" . -}}
{{- include "rabbitmq-workers.facts.topology" . -}}
{{- end -}}
{{- range .facts.workers }}{{ include "rabbitmq-workers.worker.settings" . }}{{ end -}}
{{- end -}}
{{- end -}}

{{/*
Sets `.facts.credentials`, `externalPorts` and `connection`. The connection has:
  url                     the URL, including the password unless `credentials` is set
  credentials             {secret, usernameKey, passwordKey}: the password and an optional username
  urlFrom                 {secret, key}: the whole URL; replaces the other two
A password comes from the values, then from the live Secret, and is otherwise generated.
*/}}
{{- define "rabbitmq-workers.facts.connection" -}}
{{- $external := .Values.externalBroker -}}
{{- $auth := .Values.broker.auth -}}
{{- $credentials := dict -}}
{{- $connection := dict "url" $external.url -}}
{{- if .Values.broker.enabled -}}
{{- $login := include "rabbitmq-workers.percentEncoded" $auth.workerUsername -}}
{{- if $auth.existingSecret -}}
{{- $keys := $auth.secretKeys -}}
{{- $_ := set $connection "credentials" (dict
      "secret" $auth.existingSecret "usernameKey" $keys.workerUsername "passwordKey" $keys.workerPassword) -}}
{{- else -}}
{{- $secrets := dict "password" $auth.password "worker-password" $auth.workerPassword "erlang-cookie" $auth.erlangCookie -}}
{{- $credentials = dict "username" $auth.username "worker-username" $auth.workerUsername -}}
{{- if .facts.scaler -}}
{{- $_ := set $secrets "scaler-password" $auth.scalerPassword -}}
{{- $_ := set $credentials "scaler-username" $auth.scalerUsername -}}
{{- end -}}
{{- $present := (lookup "v1" "Secret" .Release.Namespace .facts.broker).data | default dict -}}
{{- range $key, $given := $secrets -}}
{{- $_ := set $credentials $key ($given | default (get $present $key | b64dec) | default (randAlphaNum 32)) -}}
{{- end -}}
{{- $login = printf "%s:%s" $login (get $credentials "worker-password" | include "rabbitmq-workers.percentEncoded") -}}
{{- end -}}
{{- $listener := .facts.listener -}}
{{- $_ := set $connection "url" (printf "%s://%s@%s:%v/" $listener.scheme $login .facts.broker $listener.port) -}}
{{- else if and $external.url $external.existingSecret -}}
{{- $_ := set $connection "credentials" (dict
      "secret" $external.existingSecret
      "usernameKey" $external.secretKeys.username
      "passwordKey" $external.secretKeys.password) -}}
{{- else if $external.existingSecret -}}
{{- $connection = dict "urlFrom" (dict "secret" $external.existingSecret "key" $external.secretKeys.url) -}}
{{- end -}}
{{- $ports := list -}}
{{- with $external.url -}}
{{- range regexReplaceAll "^[a-z]*://([^@]*@)?" . "" | splitList "/" | first | splitList "," -}}
{{- $port := regexFind ":[0-9]+$" . | trimPrefix ":" -}}
{{- $ports = append $ports ($port | default (hasPrefix "amqps:" $external.url | ternary "5671" "5672")) -}}
{{- end -}}
{{- end -}}
{{- $_ := set .facts "externalPorts" (uniq $ports) -}}
{{- $_ := set .facts "credentials" $credentials -}}
{{- $_ := set .facts "connection" $connection -}}
{{- end -}}
