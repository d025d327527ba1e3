{{/*
Computes what the templates share, once per render, and stores it in the root context as `.facts`:
  fullname, broker        the prefix of every name; the name of the broker's objects
  isShared                whether the release declares its queues on an external broker
  hasReconciler           whether it declares them anywhere
  owner                   its name in the marks on a broker's objects
  releaseLabels           the labels of every pod in the release, as YAML
  labels, labelsText      the other labels of every object, as a map and as YAML
  liveStatefulSet         the brokers' StatefulSet, if Helm can reach the cluster
  terminating             whether that is being deleted
  replicas, hasReplicas   the number of brokers; whether the values set it. Never read broker.replicas, which may be unset
  testQueue               tests.queue, or its default
  resources               {broker, reconciler}: their requests and limits
  keptReplicas            a sentence for the user, if that number is the live size
  tls                     {server, client, keys, serverName, names}: the broker's certificates
  ports                   client ports: {name, number, protocol, for}, where `for` is a key of networkPolicy.from
  clientService           {name, ports}: the Service that broker.service describes
  listener                {scheme, port}: the AMQP listener that clients should use
  management              {scheme, port, number, path}: the management API, for probes and monitoring
  uiPort                  {name, number}: the management port for an Ingress or gateway
  version                 the RabbitMQ version to install; empty if unknown
  memory                  {limit, watermark, freeDisk}: bytes as strings; empty if unknown
  movedDefaults           a sentence for each default request or limit that gave way
  workers, scaler         the enabled workers; whether the chart gives KEDA its login
  frameworkWorkers        those of them that run `workers`, and not their image's own program
  codeFiles               workerDefaults.code.files
  installer               {component, hasArchive, checksum}; empty if no worker installs packages at start-up
  queuesWithNulls         `queues` as given: a null there removes a limit or an argument of `queueDefaults`
  consumers               the framework's consumers of each queue, by queue name
  queueVhosts             the virtual host of each worker queue, by queue name
  externalPorts           the unique ports in externalBroker.url, as strings
  clientTls               {env, sources}: the workers' TLS settings
With hasReconciler, also:
  users                   the broker's users; none on an external broker
  queues                  every queue, in the format of `queues`
  bindings                those of `queues` and `exchanges`, as a list
  revision                {label: hash of the brokers' pod template}
  ca                      the generated CA
  state, admin            what the reconciler reads, and the values of its pods
  preHook                 `admin` for the hooks before an upgrade
Every manifest template starts with: include "rabbitmq-workers.facts" .
*/}}
{{- define "rabbitmq-workers.facts" -}}
{{- if not (hasKey . "facts") -}}
{{- $fullname := include "rabbitmq-workers.fullname" . -}}
{{- $_ := set . "facts" (dict "fullname" $fullname "broker" (printf "%s-broker" $fullname)) -}}
{{- $_ := set .facts "queuesWithNulls" (deepCopy .Values.queues) -}}
{{- include "rabbitmq-workers.values.dropNulls" . -}}
{{- include "rabbitmq-workers.values.evaluateNames" . -}}
{{- include "rabbitmq-workers.facts.owner" . -}}

{{- include "rabbitmq-workers.facts.liveStatefulSet" . -}}
{{- include "rabbitmq-workers.facts.replicas" . -}}
{{- include "rabbitmq-workers.facts.labels" . -}}
{{- include "rabbitmq-workers.facts.listeners" . -}}
{{- include "rabbitmq-workers.facts.clientService" . -}}
{{- include "rabbitmq-workers.facts.tls" . -}}
{{- include "rabbitmq-workers.facts.ca" . -}}
{{- include "rabbitmq-workers.values.fitResources" . -}}
{{- include "rabbitmq-workers.facts.memory" . -}}
{{- $_ := set .facts "version" (include "rabbitmq-workers.broker.version" .) -}}

{{- $_ := set .facts "codeFiles" (.Values.workerDefaults.code.files | default dict) -}}
{{- include "rabbitmq-workers.facts.workers" . -}}
{{- include "rabbitmq-workers.facts.queueVhosts" . -}}
{{- $_ := set .facts "scaler" (include "rabbitmq-workers.needsScalerUser" . | empty | not) -}}
{{- include "rabbitmq-workers.facts.installer" . -}}
{{- include "rabbitmq-workers.facts.consumers" . -}}

{{- include "rabbitmq-workers.facts.externalPorts" . -}}
{{- include "rabbitmq-workers.facts.clientTls" . -}}

{{- /*
auth                {secret, keys}: the brokers' Secret. Pods read a generated one like an existing one
users               the brokers' users by role, see broker/_users.tpl; none on an external broker
*/ -}}
{{- $auth := dict "secret" .facts.broker "keys" dict -}}
{{- range $name, $_ := .Values.broker.auth.secretKeys }}{{ $_ := set $auth.keys $name (kebabcase $name) }}{{ end -}}
{{- with .Values.broker.auth.existingSecret }}{{ $auth = dict "secret" . "keys" $.Values.broker.auth.secretKeys }}{{ end -}}
{{- $_ := set .facts "auth" $auth -}}
{{- $_ := set .facts "users" dict -}}
{{- if .Values.broker.enabled }}{{ $_ := set .facts "users" (include "rabbitmq-workers.users" . | fromJson) }}{{ end -}}
{{- range .facts.workers }}{{ $_ := set . "connection" (include "rabbitmq-workers.worker.connection" . | fromJson) }}{{ end -}}

{{- if .facts.hasReconciler -}}
{{- include "rabbitmq-workers.facts.queues" . -}}
{{- include "rabbitmq-workers.facts.bindings" . -}}
{{- include "rabbitmq-workers.facts.admin" . -}}
{{- include "rabbitmq-workers.facts.state" . -}}
{{- end -}}

{{- /* The StatefulSet, still without this label, has every input of the pods and nothing else. */ -}}
{{- $statefulSet := include (print .Template.BasePath "/broker/statefulset.yaml") . | fromYaml -}}
{{- $hash := dig "spec" "template" dict $statefulSet | toJson | sha256sum | trunc 10 -}}
{{- $_ := set .facts "revision" (dict "rabbitmq-workers/revision" $hash) -}}
{{- end -}}
{{- end -}}

{{/* Sets `.facts.isShared`, `hasReconciler` and `owner`, and fills in an empty tests.queue. See admin/topology/marks.py. */}}
{{- define "rabbitmq-workers.facts.owner" -}}
{{- $isShared := and (not .Values.broker.enabled) (ne .Values.externalBroker.management.existingSecret "") -}}
{{- $owner := printf "%s.%s" .Release.Namespace .facts.fullname -}}
{{- $_ := set .facts "isShared" $isShared -}}
{{- $_ := set .facts "hasReconciler" (or .Values.broker.enabled $isShared) -}}
{{- $_ := set .facts "owner" ($isShared | ternary $owner "chart") -}}
{{- $_ := set .facts "testQueue" (.Values.tests.queue | default (printf "%s.helm-test" ($isShared | ternary $owner "test"))) -}}
{{- end -}}

{{/* Sets `.facts.liveStatefulSet` and `terminating`. One that is being deleted doesn't count as live. */}}
{{- define "rabbitmq-workers.facts.liveStatefulSet" -}}
{{- $live := include "rabbitmq-workers.lookup.statefulSet" (dict "root" . "name" .facts.broker) | fromJson -}}
{{- $terminating := hasKey ($live.metadata | default dict) "deletionTimestamp" -}}
{{- if $terminating }}{{ $live = dict }}{{ end -}}
{{- $_ := set .facts "terminating" $terminating -}}
{{- $_ := set .facts "liveStatefulSet" $live -}}
{{- end -}}

{{/* Sets `.facts.hasReplicas` and `keptReplicas`, and fills in an unset broker.replicas: a forgotten file must not remove brokers. */}}
{{- define "rabbitmq-workers.facts.replicas" -}}
{{- $_ := set .facts "hasReplicas" (hasKey .Values.broker "replicas") -}}
{{- $_ := set .facts "replicas" (int .Values.broker.replicas) -}}
{{- if not .facts.hasReplicas -}}
{{- /* The ConfigMap still has the size after somebody has stopped the brokers, or deleted their StatefulSet. */ -}}
{{- $settings := include "rabbitmq-workers.lookup.configMap" (dict "root" . "name" .facts.broker) | fromJson -}}
{{- $size := max 1 (dig "spec" "replicas" 0 .facts.liveStatefulSet) (dig "data" "replicas" 0 $settings) -}}
{{- $_ := set .facts "replicas" (int $size) -}}
{{- if and .Values.broker.enabled (gt $size 1) -}}
{{- $_ := set .facts "keptReplicas" (printf "broker.replicas is not set, so the release keeps its %d brokers. Did you leave out a values file? If not, set broker.replicas" $size) -}}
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

{{- define "rabbitmq-workers.facts.externalPorts" -}}
{{- $ports := list -}}
{{- with .Values.externalBroker.url -}}
{{- $defaultPort := "5672" -}}
{{- if hasPrefix "amqps:" . }}{{ $defaultPort = "5671" }}{{ end -}}
{{- $hosts := regexReplaceAll "^[a-z]*://([^@]*@)?" . "" | splitList "/" | first | splitList "," -}}
{{- range $hosts -}}
{{- $ports = append $ports (regexFind ":[0-9]+$" . | trimPrefix ":" | default $defaultPort) -}}
{{- end -}}
{{- end -}}
{{- $_ := set .facts "externalPorts" (uniq $ports) -}}
{{- end -}}
