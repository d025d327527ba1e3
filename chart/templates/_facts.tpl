{{/*
Computes what the templates share, and stores it in the root context as `.facts`. Every manifest template starts by
including this, and only the first one does the work, which halves the time of a render. No other file sets a fact.

Each step takes the root context, and may read the facts of the steps before it. Its comment lists the facts that it sets.
*/}}
{{- define "rabbitmq-workers.facts" -}}
{{- if not (hasKey . "facts") -}}
{{- include "rabbitmq-workers.facts.values" . -}}
{{- include "rabbitmq-workers.facts.names" . -}}
{{- include "rabbitmq-workers.facts.ownership" . -}}

{{- include "rabbitmq-workers.facts.liveStatefulSet" . -}}
{{- include "rabbitmq-workers.facts.replicas" . -}}
{{- include "rabbitmq-workers.facts.version" . -}}
{{- include "rabbitmq-workers.facts.ports" . -}}
{{- include "rabbitmq-workers.facts.clientService" . -}}
{{- include "rabbitmq-workers.facts.tls" . -}}

{{- include "rabbitmq-workers.facts.workers" . -}}
{{- include "rabbitmq-workers.facts.workerGroups" . -}}
{{- include "rabbitmq-workers.facts.ownImages" . -}}
{{- include "rabbitmq-workers.adaptToOpenShift" . -}}
{{- include "rabbitmq-workers.facts.resources" . -}}
{{- include "rabbitmq-workers.facts.logins" . -}}
{{- include "rabbitmq-workers.facts.externalPorts" . -}}

{{- if .facts.hasReconciler -}}
{{- include "rabbitmq-workers.facts.topology" . -}}
{{- include "rabbitmq-workers.facts.adminPods" . -}}
{{- end -}}

{{- include "rabbitmq-workers.facts.brokerFiles" . -}}
{{- include "rabbitmq-workers.facts.revision" . -}}
{{- end -}}
{{- end -}}

{{/* queuesWithNulls: `queues` as given. A null there removes a limit or an argument of `queueDefaults`. */}}
{{- define "rabbitmq-workers.facts.values" -}}
{{- $_ := set . "facts" (dict "queuesWithNulls" (deepCopy .Values.queues)) -}}
{{- /* A worker keeps its nulls until they have unset what it inherits. */ -}}
{{- include "rabbitmq-workers.dropNulls" (omit .Values "producer" "consumer" "workers") -}}
{{- range $name, $worker := .Values.workers }}{{ if not $worker }}{{ $_ := unset $.Values.workers $name }}{{ end }}{{ end -}}
{{- include "rabbitmq-workers.evaluateNames" . -}}
{{- end -}}

{{/*
fullname, broker: the prefix of every name; the name of the broker's objects.
releaseLabels: the labels that select every pod in the release, as YAML.
labels, labelsText: the other labels of every object, as a map and as YAML.
*/}}
{{- define "rabbitmq-workers.facts.names" -}}
{{- $_ := set .facts "fullname" (include "rabbitmq-workers.fullname" .) -}}
{{- $_ := set .facts "broker" (printf "%s-broker" .facts.fullname) -}}
{{- $_ := set .facts "releaseLabels" (toYaml (dict
      "app.kubernetes.io/name" (include "rabbitmq-workers.name" .)
      "app.kubernetes.io/instance" .Release.Name)) -}}
{{- $_ := set .facts "labels" (merge (dict) .Values.commonLabels (dict
      "app.kubernetes.io/part-of" .Chart.Name
      "app.kubernetes.io/version" .Chart.AppVersion
      "app.kubernetes.io/managed-by" .Release.Service
      "helm.sh/chart" (printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_."))) -}}
{{- $_ := set .facts "labelsText" (toYaml .facts.labels) -}}
{{- end -}}

{{/*
isShared, hasReconciler: whether the release declares its queues on an external broker; on any broker.
owner: its name in the marks on a broker's objects, see admin/topology/marks.py.
testQueue: tests.queue, or its default.
*/}}
{{- define "rabbitmq-workers.facts.ownership" -}}
{{- $isShared := and (not .Values.broker.enabled) (ne .Values.externalBroker.management.existingSecret "") -}}
{{- $owner := printf "%s.%s" .Release.Namespace .facts.fullname -}}
{{- $_ := set .facts "isShared" $isShared -}}
{{- $_ := set .facts "hasReconciler" (or .Values.broker.enabled $isShared) -}}
{{- $_ := set .facts "owner" ($isShared | ternary $owner "chart") -}}
{{- $_ := set .facts "testQueue" (.Values.tests.queue | default (printf "%s.helm-test" ($isShared | ternary $owner "test"))) -}}
{{- end -}}

{{/*
terminating: whether the brokers' StatefulSet is being deleted.
liveStatefulSet: that StatefulSet otherwise, if Helm can reach the cluster.
*/}}
{{- define "rabbitmq-workers.facts.liveStatefulSet" -}}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace .facts.broker -}}
{{- $_ := set .facts "terminating" (hasKey ($live.metadata | default dict) "deletionTimestamp") -}}
{{- $_ := set .facts "liveStatefulSet" (.facts.terminating | ternary dict $live) -}}
{{- end -}}

{{/*
replicas, hasReplicas: the number of brokers; whether the values set it. A forgotten file must not remove brokers.
keptReplicas: a sentence for the user, if that number is the live one.
*/}}
{{- define "rabbitmq-workers.facts.replicas" -}}
{{- $broker := .Values.broker -}}
{{- $_ := set .facts "replicas" (int $broker.replicas) -}}
{{- $_ := set .facts "hasReplicas" (hasKey $broker "replicas") -}}
{{- if not .facts.hasReplicas -}}
{{- /* The ConfigMap still has the size after somebody has stopped the brokers, or deleted their StatefulSet. */ -}}
{{- $recorded := lookup "v1" "ConfigMap" .Release.Namespace .facts.broker | dig "data" "replicas" 0 -}}
{{- $_ := set .facts "replicas" (max 1 (dig "spec" "replicas" 0 .facts.liveStatefulSet) $recorded | int) -}}
{{- if and $broker.enabled (gt .facts.replicas 1) -}}
{{- $_ := set .facts "keptReplicas" (printf "broker.replicas is not set, so the release keeps its %d brokers. Did you leave out a values file? If not, set broker.replicas" .facts.replicas) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* version: the RabbitMQ version to install; empty if unknown. */}}
{{- define "rabbitmq-workers.facts.version" -}}
{{- $tag := .Values.broker.image.tag | default .Chart.AppVersion -}}
{{- $_ := set .facts "version" (.Values.broker.upgradeGuard.version | default (regexFind "^v?[0-9]+\\.[0-9]+(\\.[0-9]+)?" $tag)) -}}
{{- end -}}

{{/*
ports: the client ports, see broker/_broker.tpl.
uiPort: the first management port. That is the plaintext one if any, since an Ingress needs more setup for TLS.
listener, management: where clients find AMQP and the management API.
*/}}
{{- define "rabbitmq-workers.facts.ports" -}}
{{- $broker := .Values.broker -}}
{{- $_ := set .facts "ports" (include "rabbitmq-workers.broker.ports" . | fromYamlArray) -}}
{{- $_ := set .facts "uiPort" (index .facts.ports 1) -}}
{{- if $broker.tls.enabled -}}
{{- $_ := set .facts "listener" (dict "scheme" "amqps" "port" 5671) -}}
{{- $_ := set .facts "management" (dict "scheme" "https" "port" "management-tls" "number" 15671 "path" $broker.managementPath) -}}
{{- else -}}
{{- $_ := set .facts "listener" (dict "scheme" "amqp" "port" 5672) -}}
{{- $_ := set .facts "management" (dict "scheme" "http" "port" "management" "number" 15672 "path" $broker.managementPath) -}}
{{- end -}}
{{- end -}}

{{/* clientService: the Service of broker.service. The release needs every port, so a choice of ports gets its own. */}}
{{- define "rabbitmq-workers.facts.clientService" -}}
{{- $_ := set .facts "clientService" (dict "name" .facts.broker "ports" .facts.ports) -}}
{{- if .Values.broker.service.ports -}}
{{- $chosen := list -}}
{{- range .facts.ports }}{{ if has .name $.Values.broker.service.ports }}{{ $chosen = append $chosen . }}{{ end }}{{ end -}}
{{- $_ := set .facts "clientService" (dict "name" (printf "%s-external" .facts.broker) "ports" $chosen) -}}
{{- end -}}
{{- end -}}

{{/*
tls: the Secrets with the `server` and `client` certificates, their `keys`, and the `serverName` to verify, if any.
ca: {Cert, Key}, if the chart generates the certificates.
clientTls: the workers' side, see workers/_login.tpl.
*/}}
{{- define "rabbitmq-workers.facts.tls" -}}
{{- $broker := .Values.broker -}}
{{- $tls := dict
      "server" (printf "%s-tls" .facts.broker)
      "client" (printf "%s-client-tls" .facts.broker)
      "keys" (dict "certificate" "tls.crt" "key" "tls.key" "ca" "ca.crt") -}}
{{- if eq $broker.tls.source "existingSecret" -}}
{{- $tls = dict "server" $broker.tls.existingSecret "client" $broker.tls.existingClientSecret "keys" $broker.tls.secretKeys -}}
{{- end -}}
{{- $_ := set .facts "tls" $tls -}}
{{- if and $broker.enabled $broker.tls.enabled -}}
{{- $_ := set $tls "serverName" $broker.tls.serverName -}}
{{- if eq $broker.tls.source "generated" }}{{ $_ := set .facts "ca" (include "rabbitmq-workers.broker.ca" . | fromJson) }}{{ end -}}
{{- end -}}
{{- $_ := set .facts "clientTls" (include "rabbitmq-workers.clientTls" . | fromJson) -}}
{{- end -}}

{{/*
workers: the enabled workers, see workers/_workers.tpl.
codeFiles: workerDefaults.code.files.
queueVhosts: the virtual host of each of their queues. If two workers disagree, the checks report it.
*/}}
{{- define "rabbitmq-workers.facts.workers" -}}
{{- $all := list
      (dict "root" . "component" "producer" "path" "producer" "role" "producer" "own" .Values.producer)
      (dict "root" . "component" "consumer" "path" "consumer" "role" "consumer" "own" .Values.consumer) -}}
{{- range $name, $own := .Values.workers -}}
{{- $all = append $all (dict "root" $ "component" $name "path" (printf "workers.%s" $name) "role" $own.role "own" $own) -}}
{{- end -}}
{{- $_ := set .facts "codeFiles" (.Values.workerDefaults.code.files | default dict) -}}
{{- $_ := set .facts "workers" list -}}
{{- range $all -}}
{{- include "rabbitmq-workers.worker.mergeValues" . -}}
{{- if .values.enabled -}}
{{- include "rabbitmq-workers.worker.describe" . -}}
{{- $_ := set $.facts "workers" (append $.facts.workers .) -}}
{{- end -}}
{{- end -}}
{{- $_ := set .facts "queueVhosts" (include "rabbitmq-workers.workers.assignVhosts" . | fromJson) -}}
{{- end -}}

{{/*
frameworkWorkers: those that run `workers`, and not their image's own program.
consumers: the consumers among those, by queue name.
installer: a `component` that installs packages at start-up, or empty. To install `workers`, also `hasArchive`
  and a `checksum`.
scaler: whether KEDA logs in with the chart's monitoring user, or the login of externalBroker.management.
*/}}
{{- define "rabbitmq-workers.facts.workerGroups" -}}
{{- $_ := merge .facts (dict "frameworkWorkers" list "consumers" dict "installer" dict "scaler" false) -}}
{{- range $worker := .facts.workers -}}
{{- if .hasFramework }}{{ $_ := set $.facts "frameworkWorkers" (append $.facts.frameworkWorkers .) }}{{ end -}}
{{- if and .hasFramework (eq .role "consumer") -}}
{{- range .queues }}{{ $_ := set $.facts.consumers . (append (get $.facts.consumers . | default list) $worker) }}{{ end -}}
{{- end -}}
{{- if .installs }}{{ $_ := set $.facts.installer "component" .component }}{{ end -}}
{{- if not .hasImage }}{{ $_ := set $.facts.installer "hasArchive" true }}{{ end -}}
{{- if and (eq .values.autoscaling.type "keda") (not .values.autoscaling.keda.authentication) -}}
{{- $_ := set $.facts "scaler" $.facts.hasReconciler -}}
{{- end -}}
{{- end -}}
{{- if .facts.installer.hasArchive -}}
{{- $files := .Subcharts.runtime.Files.Glob "installer/{install.py,requirements.txt,workers.tar.bz2}" -}}
{{- $_ := set .facts.installer "checksum" (toJson $files | sha256sum) -}}
{{- end -}}
{{- end -}}

{{/*
ownImageQueues: the queues whose consumers all have framework none.
scrapedWorkers: the workers that have a port named metrics.
*/}}
{{- define "rabbitmq-workers.facts.ownImages" -}}
{{- $ownImageQueues := list -}}
{{- $scrapedWorkers := list -}}
{{- range .facts.workers -}}
{{- range eq .role "consumer" | ternary .queues list -}}
{{- if not (hasKey $.facts.consumers .) }}{{ $ownImageQueues = append $ownImageQueues . }}{{ end -}}
{{- end -}}
{{- if .metricsPort }}{{ $scrapedWorkers = append $scrapedWorkers . }}{{ end -}}
{{- end -}}
{{- $_ := set .facts "ownImageQueues" (uniq $ownImageQueues) -}}
{{- $_ := set .facts "scrapedWorkers" $scrapedWorkers -}}
{{- end -}}

{{/*
resources: the requests and limits of the `broker` and the `reconciler`.
memory: the brokers' thresholds, see broker/_broker.tpl.
*/}}
{{- define "rabbitmq-workers.facts.resources" -}}
{{- $_ := set .facts "resources" (dict "broker" .Values.broker.resources "reconciler" .Values.reconciler.resources | deepCopy) -}}
{{- /* Kubernetes would default this request to the limit too, but admission policies look for it in the StatefulSet. */ -}}
{{- $request := dig "limits" "memory" "1Gi" .facts.resources.broker -}}
{{- $_ := merge .facts.resources.broker (dict "requests" (dict "memory" $request)) -}}
{{- range $path, $resources := .facts.resources -}}
{{- include "rabbitmq-workers.fitResources" (dict "path" $path "resources" $resources) -}}
{{- end -}}
{{- range .facts.workers -}}
{{- include "rabbitmq-workers.fitResources" (dict "path" .path "resources" .values.resources "own" .own.resources) -}}
{{- end -}}
{{- $_ := set .facts "memory" (include "rabbitmq-workers.broker.memory" . | fromJson) -}}
{{- end -}}

{{/*
auth: the brokers' `secret` and its `keys`. Pods read a generated Secret like an existing one.
users: see broker/_users.tpl; none on an external broker.
*/}}
{{- define "rabbitmq-workers.facts.logins" -}}
{{- $broker := .Values.broker -}}
{{- $auth := dict "secret" .facts.broker "keys" dict -}}
{{- range $name, $_ := $broker.auth.secretKeys }}{{ $_ := set $auth.keys $name (kebabcase $name) }}{{ end -}}
{{- with $broker.auth.existingSecret }}{{ $auth = dict "secret" . "keys" $broker.auth.secretKeys }}{{ end -}}
{{- $_ := set .facts "auth" $auth -}}
{{- $_ := set .facts "users" dict -}}
{{- if $broker.enabled }}{{ $_ := set .facts "users" (include "rabbitmq-workers.users" . | fromJson) }}{{ end -}}
{{- range .facts.workers }}{{ $_ := set . "connection" (include "rabbitmq-workers.worker.connection" . | fromJson) }}{{ end -}}
{{- end -}}

{{/* externalPorts: the ports in externalBroker.url, as strings. */}}
{{- define "rabbitmq-workers.facts.externalPorts" -}}
{{- $_ := set .facts "externalPorts" (include "rabbitmq-workers.externalPorts" . | fromJsonArray) -}}
{{- end -}}

{{/*
queues, bindings, delayedRetryQueues: what the release declares, see broker/_queues.tpl.
state: the two files that the reconciler reads, and their checksum.
*/}}
{{- define "rabbitmq-workers.facts.topology" -}}
{{- $_ := set .facts "queues" (include "rabbitmq-workers.queues" . | fromJson) -}}
{{- $_ := set .facts "bindings" (include "rabbitmq-workers.bindings" . | fromJsonArray) -}}
{{- $_ := set .facts "delayedRetryQueues" (include "rabbitmq-workers.delayedRetryQueues" . | fromJsonArray) -}}
{{- $desired := include "rabbitmq-workers.state.desired" . | println -}}
{{- $release := include "rabbitmq-workers.state.release" . | println -}}
{{- $_ := set .facts "state" (dict "desired" $desired "release" $release "checksum" (print $desired $release | sha256sum)) -}}
{{- end -}}

{{/*
admin: the pod values of the reconciler, the hooks and the doctor. They follow the broker's, so that values written
for a cluster's rules, such as OpenShift's user ids or tainted nodes, cover them too.
*/}}
{{- define "rabbitmq-workers.facts.adminPods" -}}
{{- $broker := .Values.broker -}}
{{- $own := .Values.reconciler -}}
{{- $account := include "rabbitmq-workers.serviceAccountName" (dict "root" . "component" "broker" "values" $broker) -}}
{{- if .facts.isShared }}{{ $account = printf "%s-reconciler" .facts.fullname }}{{ end -}}
{{- $_ := set .facts "admin" (dict
      "resources" .facts.resources.reconciler
      "podLabels" $own.podLabels
      "podAnnotations" $own.podAnnotations
      "nodeSelector" ($own.nodeSelector | default $broker.nodeSelector)
      "tolerations" ($own.tolerations | default $broker.tolerations)
      "affinity" (pick $broker.affinity "nodeAffinity")
      "priorityClassName" $broker.priorityClassName
      "podSecurityContext" $broker.podSecurityContext
      "securityContext" $broker.securityContext
      "dnsConfig" $broker.dnsConfig
      "serviceAccount" (dict "create" false "name" $account "automount" false)
      "terminationGracePeriodSeconds" 5) -}}
{{- /* preHook: the same for the hooks before an upgrade, when that ServiceAccount may not exist yet. */ -}}
{{- $noAccount := dict "create" false "name" "" "automount" false -}}
{{- $_ := set .facts "preHook" (set (omit .facts.admin "serviceAccount") "serviceAccount" $noAccount) -}}
{{- end -}}

{{/* brokerFiles: the files in the brokers' ConfigMap whose change restarts them. */}}
{{- define "rabbitmq-workers.facts.brokerFiles" -}}
{{- $configMap := include (print .Template.BasePath "/broker/configmap.yaml") . | fromYaml -}}
{{- $_ := set .facts "brokerFiles" (omit ($configMap.data | default dict) "replicas" "version" "management-url") -}}
{{- end -}}

{{/*
revision: a label with the hash of the brokers' pod template, since hooks can't read the one that Kubernetes adds.
The StatefulSet, still without this label, has every input of the pods and nothing else.
*/}}
{{- define "rabbitmq-workers.facts.revision" -}}
{{- $statefulSet := include (print .Template.BasePath "/broker/statefulset.yaml") . | fromYaml -}}
{{- $hash := dig "spec" "template" dict $statefulSet | toJson | sha256sum | trunc 10 -}}
{{- $_ := set .facts "revision" (dict "rabbitmq-workers/revision" $hash) -}}
{{- end -}}
