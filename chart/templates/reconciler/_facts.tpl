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

liveDesired: the content of desired.json as it is in the cluster, or an empty map.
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

  {{- $live := lookup "v1" "ConfigMap" .Release.Namespace (print .facts.fullname "-reconciler-state") -}}
  {{- $_ := set .facts "liveDesired" (dig "data" "desired.json" "{}" $live | fromJson) -}}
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
