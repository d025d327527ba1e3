{{/*
- terminating: whether the brokers' StatefulSet is being deleted.
- liveStatefulSet: the brokers' StatefulSet as it is in the cluster. It is empty if there is none,
  if it is being deleted, or if Helm can't reach the cluster.
- recordedReplicas: the number of brokers in their ConfigMap in the cluster, or 0. The ConfigMap
  remembers the number even if the StatefulSet was scaled to 0 or deleted.
*/}}
{{- define "rabbitmq-workers.facts.liveStatefulSet" -}}
  {{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace .facts.broker -}}
  {{- $_ := set .facts "terminating" (hasKey ($live.metadata | default dict) "deletionTimestamp") -}}
  {{- $_ := set .facts "liveStatefulSet" (.facts.terminating | ternary dict $live) -}}

  {{- $settings := lookup "v1" "ConfigMap" .Release.Namespace .facts.broker -}}
  {{- $_ := set .facts "recordedReplicas" (dig "data" "replicas" 0 $settings | int) -}}
{{- end -}}

{{/*
- replicas: the number of brokers. If broker.replicas is unset, the release keeps its current
  number, so that an upgrade that forgets a values file removes no brokers.
- hasReplicas: whether broker.replicas is set.
- keptReplicas: a warning for the user, if broker.replicas is unset and several brokers are kept.
*/}}
{{- define "rabbitmq-workers.facts.replicas" -}}
  {{- $broker := .Values.broker -}}
  {{- $_ := set .facts "replicas" (int $broker.replicas) -}}
  {{- $_ := set .facts "hasReplicas" (hasKey $broker "replicas") -}}

  {{- if not .facts.hasReplicas -}}
    {{- $running := dig "spec" "replicas" 0 .facts.liveStatefulSet -}}
    {{- $_ := set .facts "replicas" (max 1 $running .facts.recordedReplicas | int) -}}

    {{- if and $broker.enabled (gt .facts.replicas 1) -}}
      {{- $_ := set .facts "keptReplicas" (cat
            "broker.replicas is not set, so the release keeps its" .facts.replicas "brokers."
            "Did you leave out a values file? If not, set broker.replicas") -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/*
liveBrokers: the `count` and the `podSpec` of the brokers in the cluster. `havePeers` is true if any
of them must work with another broker during this upgrade, which includes a broker that it adds.
`isReady` is true if any of them is ready.
*/}}
{{- define "rabbitmq-workers.facts.liveBrokers" -}}
  {{- $count := dig "spec" "replicas" 0 .facts.liveStatefulSet -}}
  {{- $pod := dig "spec" "template" dict .facts.liveStatefulSet -}}
  {{- $isReady := gt (dig "status" "readyReplicas" 0 .facts.liveStatefulSet | int) 0 -}}

  {{- /* Some runbooks delete the StatefulSet, and leave its pods running. */ -}}
  {{- if and .Release.IsUpgrade .Values.broker.enabled (not .facts.liveStatefulSet) -}}
    {{- $orphan := lookup "v1" "Pod" .Release.Namespace (print .facts.broker "-0") -}}
    {{- if and $orphan (not $orphan.metadata.deletionTimestamp) -}}
      {{- $count = max 1 .facts.recordedReplicas -}}
      {{- $pod = $orphan -}}
      {{- range ($orphan.status).conditions -}}
        {{- $isReady = or $isReady (and (eq .type "Ready") (eq .status "True")) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}

  {{- $havePeers := and (gt (int $count) 0) (gt (max $count .facts.replicas) 1) -}}
  {{- $brokers := dict "count" (int $count) "podSpec" $pod.spec "havePeers" $havePeers "isReady" $isReady -}}
  {{- $_ := set .facts "liveBrokers" $brokers -}}
{{- end -}}

{{/*
version: the RabbitMQ version to install; empty if unknown.
isBefore43: whether that version is known to be older than 4.3, which ended the consumer timeout of
classic queues. It says nothing about an external broker.
*/}}
{{- define "rabbitmq-workers.facts.version" -}}
  {{- $tag := .Values.broker.image.tag | default .Chart.AppVersion -}}
  {{- $versionInTag := regexFind `^v?[0-9]+\.[0-9]+(\.[0-9]+)?` $tag -}}
  {{- $_ := set .facts "version" (.Values.broker.upgradeGuard.version | default $versionInTag) -}}
  {{- $_ := set .facts "isBefore43" (and .facts.version (semverCompare "<4.3.0-0" .facts.version)) -}}
{{- end -}}

{{/*
- ports: the broker's ports for clients, see broker/_broker.tpl.
- uiPort: the management port for the Ingress and the HTTPRoute. It is the plaintext port if that is
  open, because an Ingress needs more setup to reach a TLS port.
- listener: the scheme and port for AMQP.
- management: the scheme, port name, port number and path of the management API.
*/}}
{{- define "rabbitmq-workers.facts.ports" -}}
  {{- $broker := .Values.broker -}}
  {{- $_ := set .facts "ports" (include "rabbitmq-workers.broker.ports" . | fromYamlArray) -}}
  {{- $_ := set .facts "uiPort" (index .facts.ports 1) -}}

  {{- if $broker.tls.enabled -}}
    {{- $_ := set .facts "listener" (dict "scheme" "amqps" "port" 5671) -}}
    {{- $_ := set .facts "management" (dict "scheme" "https" "port" "management-tls" "number" 15671) -}}
  {{- else -}}
    {{- $_ := set .facts "listener" (dict "scheme" "amqp" "port" 5672) -}}
    {{- $_ := set .facts "management" (dict "scheme" "http" "port" "management" "number" 15672) -}}
  {{- end -}}
  {{- $_ := set .facts.management "path" $broker.managementPath -}}
{{- end -}}

{{/*
- clientService: the name and ports of the Service that broker.service configures. The release's own
  pods need every port, so if broker.service.ports is set, the chosen ports get a second Service.
- hiddenMetrics: the metrics ports that an exposed Service leaves out, because they need no login.
  They get a Service of their own.
*/}}
{{- define "rabbitmq-workers.facts.clientService" -}}
  {{- $service := .Values.broker.service -}}
  {{- $exposed := list -}}
  {{- $hidden := list -}}

  {{- range .facts.ports -}}
    {{- $isPrivate := and (eq .for "metrics") (not (get $service.nodePorts .name)) -}}
    {{- if $service.ports -}}
      {{- if has .name $service.ports -}}
        {{- $exposed = append $exposed . -}}
      {{- end -}}
    {{- else if and $isPrivate (ne $service.type "ClusterIP") -}}
      {{- $hidden = append $hidden . -}}
    {{- else -}}
      {{- $exposed = append $exposed . -}}
    {{- end -}}
  {{- end -}}

  {{- $name := empty $service.ports | ternary .facts.broker (print .facts.broker "-external") -}}
  {{- $_ := set .facts "clientService" (dict "name" $name "ports" $exposed) -}}
  {{- $_ := set .facts "hiddenMetrics" $hidden -}}
{{- end -}}

{{/*
- tls: the names of the Secrets with the `server` and `client` certificates, the `keys` in those
  Secrets, and the `serverName` that clients verify, if any.
- ca: the CA's {Cert, Key}, if the chart generates the certificates.
- clientTls: the workers' TLS variables and files, see workers/_connection.tpl.
*/}}
{{- define "rabbitmq-workers.facts.tls" -}}
  {{- $broker := .Values.broker -}}
  {{- $tls := dict
        "server" (printf "%s-tls" .facts.broker)
        "client" (printf "%s-client-tls" .facts.broker)
        "keys" (dict "certificate" "tls.crt" "key" "tls.key" "ca" "ca.crt") -}}
  {{- if eq $broker.tls.source "existingSecret" -}}
    {{- $tls = dict
          "server" $broker.tls.existingSecret
          "client" $broker.tls.existingClientSecret
          "keys" $broker.tls.secretKeys -}}
  {{- end -}}
  {{- $_ := set .facts "tls" $tls -}}

  {{- if and $broker.enabled $broker.tls.enabled -}}
    {{- $_ := set $tls "serverName" $broker.tls.serverName -}}
    {{- if eq $broker.tls.source "generated" -}}
      {{- $_ := set .facts "ca" (include "rabbitmq-workers.broker.ca" . | fromJson) -}}
    {{- end -}}
  {{- end -}}

  {{- $_ := set .facts "clientTls" (include "rabbitmq-workers.clientTls" . | fromYaml) -}}
{{- end -}}

{{/*
- auth: the name of the `secret` with the brokers' credentials, and its `keys`. It has the same form
  whether the chart generates the Secret or the user provides it.
- users: the broker's users, see broker/_users.tpl. It is empty for an external broker.

This step also sets each worker's `connection`.
*/}}
{{- define "rabbitmq-workers.facts.credentials" -}}
  {{- $broker := .Values.broker -}}
  {{- $auth := dict "secret" .facts.broker "keys" dict -}}
  {{- range $name, $_ := $broker.auth.secretKeys -}}
    {{- $_ := set $auth.keys $name (kebabcase $name) -}}
  {{- end -}}
  {{- with $broker.auth.existingSecret -}}
    {{- $auth = dict "secret" . "keys" $broker.auth.secretKeys -}}
  {{- end -}}
  {{- $_ := set .facts "auth" $auth -}}

  {{- $_ := set .facts "users" dict -}}
  {{- if $broker.enabled -}}
    {{- $_ := set .facts "users" (include "rabbitmq-workers.users" . | fromJson) -}}
  {{- end -}}

  {{- range .facts.workers -}}
    {{- $_ := set . "connection" (include "rabbitmq-workers.worker.connection" . | fromJson) -}}
  {{- end -}}
{{- end -}}

{{/* brokerFiles: the files in the brokers' ConfigMap whose change restarts them. */}}
{{- define "rabbitmq-workers.facts.brokerFiles" -}}
  {{- $configMap := include (print .Template.BasePath "/broker/configmap.yaml") . | fromYaml -}}
  {{- $files := $configMap.data | default dict -}}
  {{- $_ := set .facts "brokerFiles" (omit $files "replicas" "version" "management-url") -}}
{{- end -}}

{{/*
- revision: a label with a hash of the brokers' pod template, by which hooks tell updated brokers from
  old ones. Hooks can't read the revision label that Kubernetes adds.
- restartsBrokers: false if the StatefulSet in the cluster already has that pod template.

The hash comes from rendering the StatefulSet before this fact exists, so it covers everything in
the pod template except this label.
*/}}
{{- define "rabbitmq-workers.facts.revision" -}}
  {{- $statefulSet := include (print .Template.BasePath "/broker/statefulset.yaml") . | fromYaml -}}
  {{- $hash := dig "spec" "template" dict $statefulSet | toJson | sha256sum | trunc 10 -}}
  {{- $_ := set .facts "revision" (dict "rabbitmq-workers/revision" $hash) -}}

  {{- $liveLabels := dig "spec" "template" "metadata" "labels" dict .facts.liveStatefulSet -}}
  {{- $_ := set .facts "restartsBrokers" (ne $hash (get $liveLabels "rabbitmq-workers/revision")) -}}
{{- end -}}
