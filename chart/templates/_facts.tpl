{{/*
Computes the data that several templates need, the "facts", and stores it in the root context as
`.facts`. Every manifest template starts by including this helper. Only the first include does the
work, which halves the time of a render. No other file sets a fact.

Each step takes the root context, and may read the facts of earlier steps. A step's comment lists
the facts that it sets.
*/}}
{{- define "rabbitmq-workers.facts" -}}
  {{- if not (hasKey . "facts") -}}
    {{- include "rabbitmq-workers.facts.values" . -}}
    {{- include "rabbitmq-workers.facts.names" . -}}
    {{- include "rabbitmq-workers.facts.ownership" . -}}

    {{- include "rabbitmq-workers.facts.liveStatefulSet" . -}}
    {{- include "rabbitmq-workers.facts.replicas" . -}}
    {{- include "rabbitmq-workers.facts.liveBrokers" . -}}
    {{- include "rabbitmq-workers.facts.version" . -}}
    {{- include "rabbitmq-workers.facts.ports" . -}}
    {{- include "rabbitmq-workers.facts.clientService" . -}}
    {{- include "rabbitmq-workers.facts.tls" . -}}

    {{- include "rabbitmq-workers.facts.workers" . -}}
    {{- include "rabbitmq-workers.facts.workerGroups" . -}}
    {{- include "rabbitmq-workers.facts.customImages" . -}}
    {{- include "rabbitmq-workers.adaptToOpenShift" . -}}
    {{- include "rabbitmq-workers.facts.resources" . -}}
    {{- include "rabbitmq-workers.facts.credentials" . -}}
    {{- include "rabbitmq-workers.facts.externalPorts" . -}}

    {{- if .facts.hasReconciler -}}
      {{- include "rabbitmq-workers.facts.topology" . -}}
      {{- include "rabbitmq-workers.facts.state" . -}}
      {{- include "rabbitmq-workers.facts.reconcilerPods" . -}}
    {{- end -}}

    {{- include "rabbitmq-workers.facts.brokerFiles" . -}}
    {{- include "rabbitmq-workers.facts.revision" . -}}
  {{- end -}}
{{- end -}}

{{/*
Prepares .Values: removes nulls, and evaluates templates in the names of existing objects.
- queuesWithNulls: `queues` before its nulls are removed. A null in a queue's entry cancels a limit
  or an argument that the queue would inherit from `queueDefaults`.
*/}}
{{- define "rabbitmq-workers.facts.values" -}}
  {{- $_ := set . "facts" (dict "queuesWithNulls" (deepCopy .Values.queues)) -}}

  {{- /* Workers keep their nulls for now: worker.mergeValues uses them to cancel inherited values. */ -}}
  {{- include "rabbitmq-workers.dropNulls" (omit .Values "producer" "consumer" "workers") -}}
  {{- range $name, $worker := .Values.workers -}}
    {{- if not $worker -}}
      {{- $_ := unset $.Values.workers $name -}}
    {{- end -}}
  {{- end -}}

  {{- with include "rabbitmq-workers.checks.templates" . | include "rabbitmq-workers.unwrap" -}}
    {{- fail (print "invalid values:" .) -}}
  {{- end -}}
  {{- include "rabbitmq-workers.evaluateNames" . -}}
{{- end -}}

{{/*
- fullname: the prefix of every object's name.
- broker: the name of the broker's objects.
- releaseLabels: the labels that select every pod in the release, as YAML.
- labels, labelsText: the other labels of every object, as a map and as YAML.
*/}}
{{- define "rabbitmq-workers.facts.names" -}}
  {{- $_ := set .facts "fullname" (include "rabbitmq-workers.fullname" .) -}}
  {{- $_ := set .facts "broker" (printf "%s-broker" .facts.fullname) -}}

  {{- $_ := set .facts "releaseLabels" (toYaml (dict
        "app.kubernetes.io/name" (include "rabbitmq-workers.name" .)
        "app.kubernetes.io/instance" .Release.Name)) -}}

  {{- $chart := printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." -}}
  {{- $_ := set .facts "labels" (merge (dict) .Values.commonLabels (dict
        "app.kubernetes.io/part-of" .Chart.Name
        "app.kubernetes.io/version" .Chart.AppVersion
        "app.kubernetes.io/managed-by" .Release.Service
        "helm.sh/chart" $chart)) -}}
  {{- $_ := set .facts "labelsText" (toYaml .facts.labels) -}}
{{- end -}}

{{/*
- isShared: whether the broker is external, and the release has management credentials to declare
  its queues there.
- hasReconciler: whether the release declares queues at all, on its own broker or a shared one.
- owner: the name with which the reconciler marks the broker's objects as this release's, see
  admin/topology/marks.py.
- testQueue: the queue that `helm test` uses.
*/}}
{{- define "rabbitmq-workers.facts.ownership" -}}
  {{- $isShared := and (not .Values.broker.enabled) (ne .Values.externalBroker.management.existingSecret "") -}}
  {{- $owner := printf "%s.%s" .Release.Namespace .facts.fullname -}}
  {{- $testQueue := printf "%s.helm-test" ($isShared | ternary $owner "test") -}}

  {{- $_ := set .facts "isShared" $isShared -}}
  {{- $_ := set .facts "hasReconciler" (or .Values.broker.enabled $isShared) -}}
  {{- $_ := set .facts "owner" ($isShared | ternary $owner "chart") -}}
  {{- $_ := set .facts "testQueue" (.Values.tests.queue | default $testQueue) -}}
{{- end -}}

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
- workers: the enabled workers, see workers/_workers.tpl.
- codeFiles: workerDefaults.code.files.
- codeConfigMap: the name of their ConfigMap. It has a hash of the files, so that an upgrade never
  changes the code of an old pod.
- queueVhosts: the virtual host of each queue that a worker uses. If two workers disagree about a
  queue, checks.workerQueues reports it.
*/}}
{{- define "rabbitmq-workers.facts.workers" -}}
  {{- $all := list
        (dict "root" . "component" "producer" "path" "producer" "role" "producer" "overrides" .Values.producer)
        (dict "root" . "component" "consumer" "path" "consumer" "role" "consumer" "overrides" .Values.consumer) -}}
  {{- range $name, $overrides := .Values.workers -}}
    {{- $all = append $all (dict
          "root" $
          "component" $name
          "path" (printf "workers.%s" $name)
          "role" $overrides.role
          "overrides" $overrides) -}}
  {{- end -}}

  {{- $_ := set .facts "codeFiles" (.Values.workerDefaults.code.files | default dict) -}}
  {{- $code := dict "root" . "suffix" "worker-code" "content" (toJson .facts.codeFiles) -}}
  {{- $_ := set .facts "codeConfigMap" (include "rabbitmq-workers.hashedName" $code) -}}

  {{- $_ := set .facts "workers" list -}}
  {{- range $all -}}
    {{- include "rabbitmq-workers.worker.mergeValues" . -}}
    {{- if .componentValues.enabled -}}
      {{- include "rabbitmq-workers.worker.describe" . -}}
      {{- $_ := set $.facts "workers" (append $.facts.workers .) -}}
    {{- end -}}
  {{- end -}}

  {{- $_ := set .facts "queueVhosts" (include "rabbitmq-workers.workers.assignVhosts" . | fromJson) -}}
{{- end -}}

{{/*
- frameworkWorkers: the workers that run our `workers` command. The others have `framework: none`,
  and run their image's own program.
- consumers: the framework workers that consume each queue, by queue name.
- scrapedWorkers: the workers that have a port named metrics.
- installer: empty unless a worker installs packages at start-up. `component` names one such worker.
  If a worker must install `workers` itself, `hasArchive` and `checksum` are set too.
- scaler: whether the chart gives KEDA credentials: those of the chart's monitoring user, or on a
  shared broker those of externalBroker.management.
*/}}
{{- define "rabbitmq-workers.facts.workerGroups" -}}
  {{- $_ := merge .facts (dict
        "frameworkWorkers" list
        "consumers" dict
        "scrapedWorkers" list
        "installer" dict
        "scaler" false) -}}

  {{- range $worker := .facts.workers -}}
    {{- if .hasFramework -}}
      {{- $_ := set $.facts "frameworkWorkers" (append $.facts.frameworkWorkers .) -}}
    {{- end -}}
    {{- if and .hasFramework (eq .role "consumer") -}}
      {{- range .queues -}}
        {{- $_ := set $.facts.consumers . (append (get $.facts.consumers . | default list) $worker) -}}
      {{- end -}}
    {{- end -}}
    {{- if .metricsPort -}}
      {{- $_ := set $.facts "scrapedWorkers" (append $.facts.scrapedWorkers .) -}}
    {{- end -}}

    {{- if .installs -}}
      {{- $_ := set $.facts.installer "component" .component -}}
    {{- end -}}
    {{- if not .hasImage -}}
      {{- $_ := set $.facts.installer "hasArchive" true -}}
    {{- end -}}

    {{- $scaling := .componentValues.autoscaling -}}
    {{- if and (eq $scaling.type "keda") (not $scaling.keda.authentication) -}}
      {{- $_ := set $.facts "scaler" $.facts.hasReconciler -}}
    {{- end -}}
  {{- end -}}

  {{- if .facts.installer.hasArchive -}}
    {{- $files := .Subcharts.runtime.Files.Glob "installer/{install.py,requirements.txt,workers.tar.bz2}" -}}
    {{- $_ := set .facts.installer "checksum" (toJson $files | sha256sum) -}}
  {{- end -}}
{{- end -}}

{{/* customImageQueues: the queues whose consumers all have `framework: none`. */}}
{{- define "rabbitmq-workers.facts.customImages" -}}
  {{- $customImageQueues := list -}}
  {{- range .facts.workers -}}
    {{- range eq .role "consumer" | ternary .queues list -}}
      {{- if not (hasKey $.facts.consumers .) -}}
        {{- $customImageQueues = append $customImageQueues . -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- $_ := set .facts "customImageQueues" (uniq $customImageQueues) -}}
{{- end -}}

{{/*
- resources: the requests and limits of the `broker` and the `reconciler`.
- memory: the brokers' memory and disk thresholds, see broker/_broker.tpl.

This step also completes the resources in each worker's values.
*/}}
{{- define "rabbitmq-workers.facts.resources" -}}
  {{- $fromValues := dict "broker" .Values.broker.resources "reconciler" .Values.reconciler.resources -}}
  {{- $_ := set .facts "resources" (deepCopy $fromValues) -}}

  {{- /*
  The broker's memory request defaults to its limit. Kubernetes would do the same in the pod, but
  admission policies look for the request in the StatefulSet.
  */ -}}
  {{- $request := dig "limits" "memory" "1Gi" .facts.resources.broker -}}
  {{- $_ := merge .facts.resources.broker (dict "requests" (dict "memory" $request)) -}}

  {{- range $path, $resources := .facts.resources -}}
    {{- include "rabbitmq-workers.fitResources" (dict "path" $path "resources" $resources) -}}
  {{- end -}}
  {{- range .facts.workers -}}
    {{- include "rabbitmq-workers.worker.requestMemory" . -}}
    {{- include "rabbitmq-workers.fitResources" (dict
          "path" .path
          "resources" .componentValues.resources
          "overrides" .overrides.resources) -}}
  {{- end -}}

  {{- $_ := set .facts "memory" (include "rabbitmq-workers.broker.memory" . | fromJson) -}}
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

{{/* externalPorts: the ports in externalBroker.url, as strings. */}}
{{- define "rabbitmq-workers.facts.externalPorts" -}}
  {{- $_ := set .facts "externalPorts" (include "rabbitmq-workers.externalPorts" . | fromJsonArray) -}}
{{- end -}}

{{/*
- queues, bindings, delayedRetryQueues: what the release declares, see broker/_queues.tpl.
- permissions: the patterns of each user in `users`, see broker/_permissions.tpl.
*/}}
{{- define "rabbitmq-workers.facts.topology" -}}
  {{- $_ := set .facts "queues" (include "rabbitmq-workers.queues" . | fromJson) -}}
  {{- $_ := set .facts "bindings" (include "rabbitmq-workers.bindings" . | fromJsonArray) -}}
  {{- $_ := set .facts "delayedRetryQueues" (include "rabbitmq-workers.delayedRetryQueues" . | fromJsonArray) -}}

  {{- $_ := set .facts "permissions" dict -}}
  {{- range $role, $user := .facts.users -}}
    {{- $permissions := include "rabbitmq-workers.permissions" (dict "root" $ "role" $role) | fromJson -}}
    {{- $_ := set $.facts.permissions $role $permissions -}}
  {{- end -}}
{{- end -}}

{{/*
state: the reconciler's two input files, `desired` and `release`, and two checksums.
- filesChecksum lets a pod verify that the mounted files are those of its own revision.
- checksum also covers the passwords. So a new password restarts the reconciler, and the await hook
  waits for the new pod. The old pod would read the old password for another minute.
*/}}
{{- define "rabbitmq-workers.facts.state" -}}
  {{- $desired := include "rabbitmq-workers.state.desired" . | println -}}
  {{- $release := include "rabbitmq-workers.state.release" . | println -}}
  {{- $filesChecksum := print $desired $release | sha256sum -}}

  {{- $passwords := list -}}
  {{- range .facts.users -}}
    {{- $passwords = append $passwords .password -}}
  {{- end -}}

  {{- $_ := set .facts "state" (dict
        "desired" $desired
        "release" $release
        "filesChecksum" $filesChecksum
        "checksum" (print (toJson $passwords) $desired $release | sha256sum)) -}}
{{- end -}}

{{/*
- reconcilerPod: the pod settings of the reconciler, the hooks and the doctor. Most are copied from
  the broker's, so that values written for a cluster's rules, such as OpenShift's user ids or
  tolerations, cover these pods too.
- preHook: the same settings, for hooks that run before an install or upgrade.
- reconcilerCode: the ConfigMaps with the reconciler's code, see reconciler/_reconciler-pod.tpl.
*/}}
{{- define "rabbitmq-workers.facts.reconcilerPods" -}}
  {{- $broker := .Values.broker -}}
  {{- $overrides := .Values.reconciler -}}

  {{- $brokerScope := dict "root" . "component" "broker" "componentValues" $broker -}}
  {{- $account := include "rabbitmq-workers.serviceAccountName" $brokerScope -}}
  {{- if .facts.isShared -}}
    {{- $account = printf "%s-reconciler" .facts.fullname -}}
  {{- end -}}

  {{- /* These pods must resolve an external broker's name as the workers do. */ -}}
  {{- $worker := dict -}}
  {{- if .facts.isShared -}}
    {{- $worker = (first .facts.workers | default dict).componentValues | default .Values.workerDefaults -}}
  {{- end -}}

  {{- $_ := set .facts "reconcilerPod" (dict
        "resources" .facts.resources.reconciler
        "podLabels" $overrides.podLabels
        "podAnnotations" $overrides.podAnnotations
        "nodeSelector" ($overrides.nodeSelector | default $broker.nodeSelector)
        "tolerations" ($overrides.tolerations | default $broker.tolerations)
        "affinity" (pick $broker.affinity "nodeAffinity")
        "priorityClassName" $broker.priorityClassName
        "podSecurityContext" $broker.podSecurityContext
        "securityContext" $broker.securityContext
        "extraPodSpec" (include "rabbitmq-workers.inheritedPodSpec" $broker | fromJson)
        "hostAliases" ($broker.hostAliases | default $worker.hostAliases)
        "dnsConfig" ($broker.dnsConfig | default $worker.dnsConfig)
        "dnsPolicy" ($broker.dnsPolicy | default $worker.dnsPolicy)
        "serviceAccount" (dict "create" false "name" $account "automount" false)
        "terminationGracePeriodSeconds" 5) -}}

  {{- /* These hooks use the default ServiceAccount, because the release's may not exist yet. */ -}}
  {{- $noAccount := dict "create" false "name" "" "automount" false -}}
  {{- $_ := set .facts "preHook" (set (omit .facts.reconcilerPod "serviceAccount") "serviceAccount" $noAccount) -}}

  {{- $configMaps := include "rabbitmq-workers.reconciler.configMaps" (print .facts.fullname "-reconciler") -}}
  {{- $_ := set .facts "reconcilerCode" (fromYaml $configMaps) -}}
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
