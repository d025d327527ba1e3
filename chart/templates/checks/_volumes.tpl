{{/*
A StatefulSet's volume claim templates are immutable, and the error from Kubernetes doesn't name the value. Needs access
to the cluster.
*/}}
{{- define "rabbitmq-workers.checks.volumes" -}}
{{- $name := .facts.broker -}}
{{- $orphanCommand := printf "`kubectl delete statefulset --namespace %s %s --cascade=orphan` (this keeps the pods and volumes)" .Release.Namespace $name -}}
{{- $wantsClaims := and .Values.broker.persistence.enabled (not .Values.broker.persistence.existingClaim) -}}
{{- $spec := .facts.liveStatefulSet.spec | default dict -}}
{{- $present := first ($spec.volumeClaimTemplates | default list) | default dict -}}
{{- $unbound := "" -}}
{{- if $wantsClaims }}
{{- $scope := dict "root" . "present" $present "orphanCommand" $orphanCommand }}
{{- $unbound = include "rabbitmq-workers.checks.unboundClaims" $scope }}
{{- $unbound | default (include "rabbitmq-workers.checks.volumeSize" $scope) }}
{{- end }}
{{- if not $spec }}
{{- else if eq $wantsClaims (empty $present) }}
{{- $first := printf "data-%s-0" $name }}
{{- $old := "" }}
{{- if $present }}{{ $old = $first }}{{ end }}
{{- range dig "template" "spec" "volumes" list $spec }}
{{- if eq .name "data" }}{{ $old = dig "persistentVolumeClaim" "claimName" "" . }}{{ end }}
{{- end }}
{{- $new := .Values.broker.persistence.existingClaim }}
{{- if $wantsClaims }}{{ $new = $first }}{{ end }}
- broker.persistence would {{ if $wantsClaims }}add{{ else }}remove{{ end }} the StatefulSet's volume claim template, which is immutable:
{{- if and $old (ne $old $new) }} the broker would start without the messages in the claim {{ $old }}. To keep them, undo this change. To leave them behind,
{{- end }} run {{ $orphanCommand }}, and upgrade again
{{- else if and $wantsClaims (not $unbound) }}
{{- $wanted := include "rabbitmq-workers.broker.volumeClaim" . | fromYaml }}
{{- range $key, $paths := dict
      "storageClass" (list "spec" "storageClassName")
      "accessModes" (list "spec" "accessModes")
      "labels" (list "metadata" "labels")
      "annotations" (list "metadata" "annotations") }}
{{- $now := $present -}}
{{- $then := $wanted -}}
{{- range $paths -}}
{{- $now = get ($now | default dict) . -}}
{{- $then = get ($then | default dict) . -}}
{{- end }}
{{- if and (ne (toJson $now) (toJson $then)) (or $now $then) }}
- broker.persistence.{{ $key }} is {{ $then | default "none" | toJson }}, but the volumes were created with {{ $now | default "none" | toJson }}, which cannot be changed. To use it for new volumes, run {{ $orphanCommand }}, and upgrade again
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
A claim that never got a volume keeps its settings, and its broker stays Pending whatever the values say. It holds no
data, so it can go. Usage: as for volumeSize
*/}}
{{- define "rabbitmq-workers.checks.unboundClaims" -}}
{{- $root := .root -}}
{{- $wanted := (include "rabbitmq-workers.broker.volumeClaim" $root | fromYaml).spec -}}
{{- $claims := list -}}
{{- $pods := list -}}
{{- $found := "" -}}
{{- range $ordinal := until 9 -}}
{{- $pod := printf "%s-%d" $root.facts.broker $ordinal -}}
{{- $claim := include "rabbitmq-workers.lookup.claim" (dict "root" $root "name" (print "data-" $pod)) | fromJson -}}
{{- /* Somebody may have prepared a claim by hand. */ -}}
{{- $isOurs := eq (dig "metadata" "labels" "app.kubernetes.io/component" "" $claim) "broker" -}}
{{- if and $isOurs (include "rabbitmq-workers.isUnbound" $claim) -}}
{{- $spec := $claim.spec -}}
{{- /* Kubernetes fills in the default class. */ -}}
{{- if and $.present (not $.present.spec.storageClassName) (not $wanted.storageClassName) }}{{ $spec = omit $spec "storageClassName" }}{{ end -}}
{{- if ne (include "rabbitmq-workers.claimSettings" $spec) (include "rabbitmq-workers.claimSettings" $wanted) -}}
{{- $claims = append $claims $claim.metadata.name -}}
{{- $pods = append $pods $pod -}}
{{- $found = printf "%s of the storage class %s (%s)" $spec.resources.requests.storage ($claim.spec.storageClassName | default "none" | quote) (join ", " $spec.accessModes) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if $claims }}
- broker.persistence differs from claims that still wait for {{ $found }}. They never had a volume, so they hold no messages: run {{ if .present }}{{ .orphanCommand }}, then {{ end }}`kubectl delete pvc --namespace {{ $root.Release.Namespace }} {{ join " " $claims }}`, then `kubectl delete pods --namespace {{ $root.Release.Namespace }} {{ join " " $pods }} --ignore-not-found`, and {{ if $root.Release.IsInstall }}install{{ else }}upgrade{{ end }} again
{{- end }}
{{- end -}}

{{/* Prints "true" for a claim that has never had a volume. Usage: CLAIM */}}
{{- define "rabbitmq-workers.isUnbound" -}}
{{- if and (eq (dig "status" "phase" "" .) "Pending") (not .spec.volumeName) }}true{{ end -}}
{{- end -}}

{{/* Prints what a claim asks for, to compare it. Usage: CLAIM_SPEC */}}
{{- define "rabbitmq-workers.claimSettings" -}}
{{ .storageClassName }} {{ .accessModes }} {{ include "rabbitmq-workers.bytes" .resources.requests.storage | int64 }}
{{- end -}}

{{/*
Volumes grow through their claims, which Helm doesn't manage. The StatefulSet only sets the size of new ones.
Usage: dict "root" $ "present" LIVE_CLAIM_TEMPLATE "orphanCommand" COMMAND
*/}}
{{- define "rabbitmq-workers.checks.volumeSize" -}}
{{- $root := .root -}}
{{- $size := .root.Values.broker.persistence.size -}}
{{- $wanted := include "rabbitmq-workers.bytes" $size | int64 -}}
{{- $small := list -}}
{{- $found := "" -}}
{{- range $ordinal := until .root.facts.replicas -}}
{{- $claim := printf "data-%s-%d" $root.facts.broker $ordinal -}}
{{- $liveClaim := include "rabbitmq-workers.lookup.claim" (dict "root" $root "name" $claim) | fromJson -}}
{{- with dig "spec" "resources" "requests" "storage" "" $liveClaim -}}
{{- if lt (include "rabbitmq-workers.bytes" . | int64) $wanted -}}
{{- $found = . -}}
{{- $patch := dict "spec" (dict "resources" (dict "requests" (dict "storage" $size))) | toJson -}}
{{- $small = append $small (printf "`kubectl patch pvc --namespace %s %s --patch '%s'`" $root.Release.Namespace $claim $patch) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $made := dig "spec" "resources" "requests" "storage" "" .present -}}
{{- $madeBytes := $wanted -}}
{{- with $made }}{{ $madeBytes = include "rabbitmq-workers.bytes" . | int64 }}{{ end -}}
{{- $differs := ne $madeBytes $wanted -}}
{{- if lt $wanted $madeBytes }}
- broker.persistence.size is {{ $size }}, but the volumes were created with {{ $made }}: a volume cannot shrink; set it to {{ $made }}
{{- else if or $small $differs }}
{{- $steps := $small }}
{{- if $differs }}{{ $steps = append $steps .orphanCommand }}{{ end }}
- broker.persistence.size is {{ $size }}, but the volumes were created with {{ $found | default $made }}. If their storage class allows expansion, run {{ join ", then " $steps }}, and {{ if .root.Release.IsInstall }}install{{ else }}upgrade{{ end }} again
{{- end }}
{{- end -}}

{{/*
RabbitMQ names its data directory after the node. An upgrade that renames the brokers, such as through fullnameOverride,
nameOverride or clusterDomain, would leave their messages behind.
*/}}
{{- define "rabbitmq-workers.checks.nodeNames" -}}
{{- if and .Release.IsUpgrade .Values.broker.persistence.enabled }}
{{- $name := .facts.broker }}
{{- /* The chart label includes the alias, which tells two copies of this subchart apart. */}}
{{- $chart := printf "^%s-v?[0-9]+[.]" .Chart.Name }}
{{- range include "rabbitmq-workers.lookup.releaseStatefulSets" . | fromJsonArray }}
{{- $labels := .metadata.labels | default dict }}
{{- $isBroker := eq (get $labels "app.kubernetes.io/component") "broker" }}
{{- $old := .metadata.name }}
{{- if not (and $isBroker (regexMatch $chart (get $labels "helm.sh/chart"))) }}
{{- else if ne $old $name }}
- this upgrade would rename the brokers from {{ $old }} to {{ $name }}, and they would start without their messages. Set fullnameOverride to {{ trimSuffix "-broker" $old }}
{{- else }}
{{- $node := "" }}
{{- range .spec.template.spec.containers }}
{{- range .env }}{{ if eq .name "RABBITMQ_NODENAME" }}{{ $node = get . "value" }}{{ end }}{{ end }}
{{- end }}
{{- $domain := regexFind "[.]svc[.].*$" $node | trimPrefix ".svc." }}
{{- if and $domain (ne $domain $.Values.clusterDomain) (not (hasKey $.Values.broker.env "RABBITMQ_NODENAME")) }}
- clusterDomain is {{ $.Values.clusterDomain }}, but the running brokers have {{ $domain }} in their node names: renamed nodes would start without their messages. Set it back to {{ $domain }}
{{- else if dig "status" "readyReplicas" 0 . }}
{{- /* A broker that is down may need another name to find its data; start.sh checks that. */}}
{{- $names := list }}
{{- range list $node ($.Values.broker.env.RABBITMQ_NODENAME | default (include "rabbitmq-workers.broker.nodeName" $)) }}
{{- $names = append $names (toString . | replace "$(POD_NAME)" (printf "%s-0" $name) | replace "$(POD_NAMESPACE)" $.Release.Namespace) }}
{{- end }}
{{- if and $node (ne (first $names) (last $names)) }}
- broker.env.RABBITMQ_NODENAME would rename the node from {{ join " to " $names }}, and it would not find its messages: undo this change
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
An upgrade that swaps another RabbitMQ chart for this one deletes the old brokers and starts ours on empty volumes. A
template can't see whether the other chart stays in the release, so running both needs consent.
*/}}
{{- define "rabbitmq-workers.checks.otherBroker" -}}
{{- if and .Release.IsUpgrade (not .facts.liveStatefulSet) (not .Values.broker.allowOtherBroker) }}
{{- range include "rabbitmq-workers.lookup.releaseStatefulSets" . | fromJsonArray }}
{{- if and (include "rabbitmq-workers.isOtherBroker" .) (include "rabbitmq-workers.hasClaim" .) }}
- the release runs RabbitMQ from another chart, in the StatefulSet {{ .metadata.name }}: if this upgrade removes that chart, the new broker starts without its queues, users and messages. To move them, follow docs/chart/from-bitnami.md. To run both, or to leave them behind, set broker.allowOtherBroker to true
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Prints "true" for another chart's RabbitMQ. An alias changes the chart label, but not the container. Usage: STATEFULSET */}}
{{- define "rabbitmq-workers.isOtherBroker" -}}
{{- $labels := .metadata.labels -}}
{{- $isRabbitMQ := regexMatch "^rabbitmq-v?[0-9]" (get $labels "helm.sh/chart") -}}
{{- range .spec.template.spec.containers -}}
{{- if eq .name "rabbitmq" }}{{ $isRabbitMQ = true }}{{ end -}}
{{- end -}}
{{- $isOurs := and (eq (get $labels "app.kubernetes.io/component") "broker") (hasSuffix "-broker" .metadata.name) -}}
{{- if and $isRabbitMQ (not $isOurs) }}true{{ end -}}
{{- end -}}

{{/* Prints something if the pods have a persistent volume. Usage: STATEFULSET */}}
{{- define "rabbitmq-workers.hasClaim" -}}
{{- if .spec.volumeClaimTemplates }}true{{ end -}}
{{- range .spec.template.spec.volumes }}{{ if .persistentVolumeClaim }}true{{ end }}{{ end -}}
{{- end -}}

{{/*
Volumes outlive a release, and a new release of the same name reuses them. It needs at least as many brokers, or they
wait forever for their former peers. Needs access to the cluster.
*/}}
{{- define "rabbitmq-workers.checks.keptVolumes" -}}
{{- if and .Release.IsInstall .Values.broker.persistence.enabled -}}
{{- $replicas := .facts.replicas -}}
{{- $left := list -}}
{{- $needed := 0 -}}
{{- range $ordinal := untilStep $replicas 9 1 -}}
{{- $name := printf "data-%s-%d" $.facts.broker $ordinal -}}
{{- $claim := include "rabbitmq-workers.lookup.claim" (dict "root" $ "name" $name) | fromJson -}}
{{- if and $claim (not (include "rabbitmq-workers.isUnbound" $claim)) -}}
{{- $left = append $left $name -}}
{{- /* The smallest odd number of brokers that includes this one. */ -}}
{{- $needed = add $ordinal 1 (mod $ordinal 2) -}}
{{- end -}}
{{- end -}}
{{- with $left }}
- broker.replicas is {{ $replicas }}, but an earlier release of this name had more brokers and left the {{ if gt (len .) 1 }}claims{{ else }}claim{{ end }} {{ join ", " . }}: without them, the others may never have a majority again. Set broker.replicas to {{ $needed }}, and lower it once the brokers run. To start empty, use another release name
{{- end -}}
{{- end -}}
{{- end -}}

{{/* A restore that can't take place must not look like one that did. */}}
{{- define "rabbitmq-workers.checks.restore" -}}
{{- $persistence := .Values.broker.persistence -}}
{{- $replicas := .facts.replicas -}}
{{- with $persistence.restoreFrom }}
{{- if or (not $persistence.enabled) $persistence.existingClaim }}
- broker.persistence.restoreFrom is set, but the chart creates no claims: enable broker.persistence, and remove its existingClaim
{{- end }}
{{- if and $.Release.IsInstall (ne (len .) $replicas) }}
- broker.persistence.restoreFrom has {{ len . }} sources, but broker.replicas is {{ $replicas }}: restore as many brokers as the backup has, and scale afterwards
{{- end }}
{{- range $ordinal, $source := . }}
{{- $name := printf "data-%s-%d" $.facts.broker $ordinal }}
{{- $claim := include "rabbitmq-workers.lookup.claim" (dict "root" $ "name" $name) | fromJson }}
{{- if and (eq $source.kind "VolumeSnapshot") (not $source.apiGroup) }}
- broker.persistence.restoreFrom[{{ $ordinal }}] is a VolumeSnapshot without apiGroup: set it to snapshot.storage.k8s.io
{{- end }}
{{- if and (eq $source.kind "PersistentVolumeClaim") (eq $source.name $name) }}
- broker.persistence.restoreFrom[{{ $ordinal }}] is the broker's own claim, which it uses without a restore: remove restoreFrom
{{- else if and $claim (or $.Release.IsInstall (ne (dig "spec" "dataSource" "name" "" $claim) $source.name)) }}
- broker.persistence.restoreFrom[{{ $ordinal }}] would not be restored, because the claim {{ $name }} exists. To keep that, remove restoreFrom. To lose its messages and restore the backup, uninstall the release and delete the claim first
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
Reports duplicate volumes and mount paths, mounts without a volume, and mounts inside a read-only volume. It reads the
rendered pod, because the chart's own volumes depend on other values. The caller replaces $worker with a values path.
Usage: dict "pod" POD_SPEC "claims" CLAIM_TEMPLATES
*/}}
{{- define "rabbitmq-workers.checks.mounts" -}}
{{- $claims := list -}}
{{- range .claims }}{{ $claims = append $claims .metadata }}{{ end -}}
{{- $volumes := list -}}
{{- $fixed := list -}}
{{- range concat $claims .pod.volumes }}
{{- if has .name $volumes }}
- $worker.extraVolumes has {{ .name }}, but the pod already has a volume of that name: choose another name
{{- end }}
{{- $volumes = append $volumes .name }}
{{- if or .configMap .secret .projected }}{{ $fixed = append $fixed .name }}{{ end }}
{{- end }}
{{- $paths := list -}}
{{- $closed := list -}}
{{- range (first .pod.containers).volumeMounts }}
{{- $path := trimSuffix "/" .mountPath }}
{{- if has $path $paths }}
- $worker.extraVolumeMounts has {{ .mountPath }}, but the container already has a mount there: choose another path
{{- end }}
{{- range $closed }}
{{- if hasPrefix (printf "%s/" .) $path }}
- $worker.extraVolumeMounts has {{ $path }}, which is in {{ . }}, a read-only mount: choose a path outside it
{{- end }}
{{- end }}
{{- if not (has .name $volumes) }}
- $worker.extraVolumeMounts has {{ .name }}, but there is no volume of that name: add it to $worker.extraVolumes, or use one of {{ sortAlpha $volumes | join ", " }}
{{- end }}
{{- $paths = append $paths $path }}
{{- if has .name $fixed }}{{ $closed = append $closed $path }}{{ end }}
{{- end }}
{{- end -}}

{{/*
Prints how to stop all brokers before an upgrade. `kubectl scale` would delete the claims under whenScaled: Delete, and
Helm 4 would not take `replicas` back. Usage: root
*/}}
{{- define "rabbitmq-workers.stopBrokers" -}}
{{- $pods := list -}}
{{- range until (int .facts.liveStatefulSet.spec.replicas) }}{{ $pods = append $pods (printf "%s-%d" $.facts.broker .) }}{{ end -}}
stop all brokers{{ if not (include "rabbitmq-workers.hasClaim" .facts.liveStatefulSet) }}, which have no volumes and so lose every message,{{ end }} with `kubectl delete statefulset --namespace {{ .Release.Namespace }} {{ .facts.broker }} --cascade=orphan`, then `kubectl delete pods --namespace {{ .Release.Namespace }} {{ join " " $pods }}`, and upgrade again
{{- end -}}
