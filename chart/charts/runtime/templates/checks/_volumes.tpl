{{/*
Reports changes to broker.persistence that existing volumes can't follow. A StatefulSet's claim
template is immutable. Kubernetes would refuse the change too, but without naming the value, and
only after the hooks have run. The checks in this file need access to the cluster.
*/}}
{{- define "rabbitmq-workers.checks.volumes" -}}
  {{- $persistence := .Values.broker.persistence }}
  {{- $wantsClaims := and $persistence.enabled (not $persistence.existingClaim) }}
  {{- $liveTemplate := dig "spec" "volumeClaimTemplates" list .facts.liveStatefulSet | first }}

  {{- if and .facts.liveStatefulSet (eq $wantsClaims (empty $liveTemplate)) }}
    - broker.persistence would {{ $wantsClaims | ternary "add" "remove" }} the StatefulSet's
      volumeClaimTemplates, which are immutable. On another PersistentVolumeClaim, a broker starts
      without its messages. Did you leave out a values file? If not, undo this change, or see
      docs/operations/runbooks.md#change-the-volumes
  {{- else if $wantsClaims }}
    {{- $wanted := include "rabbitmq-workers.broker.volumeClaim" . | fromYaml }}
    {{- $scope := dict "root" . "live" $liveTemplate "wanted" $wanted }}
    {{- /*
    Report the claim template only if the claims are fine: the runbooks that fix a claim also
    replace the template.
    */}}
    {{- $claimErrors := include "rabbitmq-workers.checks.claims" $scope }}
    {{- or $claimErrors (include "rabbitmq-workers.checks.claimTemplate" $scope) }}
  {{- end }}

  {{- include "rabbitmq-workers.checks.keptVolumes" . }}
{{- end -}}

{{/*
Reports differences between the live claim template and the one that the values ask for.
Usage: dict "root" $ "live" CLAIM_TEMPLATE "wanted" CLAIM_TEMPLATE
*/}}
{{- define "rabbitmq-workers.checks.claimTemplate" -}}
  {{- if .live }}
    {{- $persistence := .root.Values.broker.persistence }}
    {{- $live := include "rabbitmq-workers.claimSettings" .live | fromYaml }}
    {{- $liveSize := .live.spec.resources.requests.storage }}

    {{- range $key, $wanted := include "rabbitmq-workers.claimSettings" .wanted | fromYaml }}
      {{- if deepEqual $wanted (get $live $key) }}
        {{- /* Unchanged, so nothing to report. */}}
      {{- else if ne $key "size" }}
        {{- $isGlobal := and (eq $key "storageClass") $wanted (not $persistence.storageClass) }}
        {{- $origin := empty $isGlobal | ternary "" " (from global.storageClass or global.defaultStorageClass)" }}
        - broker.persistence.{{ $key }} is {{ toJson $wanted }}{{ $origin }}, but the volumes were
          created with {{ get $live $key | toJson }}, which cannot be changed. Did you leave out a
          values file? If not, see docs/operations/runbooks.md#change-the-volumes
      {{- else if lt $wanted $live.size }}
        - broker.persistence.size is {{ $persistence.size }}, but the volumes were created with
          {{ $liveSize }}: a volume cannot shrink. Did you leave out a values file? If not, set
          broker.persistence.size to {{ $liveSize }}
      {{- else }}
        - broker.persistence.size is {{ $persistence.size }}, but the volumes were created with
          {{ $liveSize }}. Did you leave out a values file? If not, see
          docs/operations/runbooks.md#grow-the-volumes
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports existing claims that are too small, or stuck with other settings. Helm doesn't manage
claims, so they keep their settings whatever the values say.
Usage: as for claimTemplate
*/}}
{{- define "rabbitmq-workers.checks.claims" -}}
  {{- $wanted := include "rabbitmq-workers.claimSettings" .wanted | fromYaml }}
  {{- range $ordinal := until .root.facts.replicas }}
    {{- $name := printf "data-%s-%d" $.root.facts.broker $ordinal }}
    {{- with lookup "v1" "PersistentVolumeClaim" $.root.Release.Namespace $name }}
      {{- $found := include "rabbitmq-workers.claimSettings" . | fromYaml }}
      {{- /*
      Ignore the claim's storage class if neither the values nor the live claim template name one:
      Kubernetes may have filled in the default.
      */}}
      {{- if not (or $wanted.storageClass (($.live).spec).storageClassName) }}
        {{- $_ := set $found "storageClass" "" }}
      {{- end }}

      {{- $differs := not (deepEqual (omit $found "labels" "annotations") (omit $wanted "labels" "annotations")) }}
      {{- /* A claim without the chart's label was created by hand, and may differ on purpose. */}}
      {{- $isFromChart := eq (get $found.labels "app.kubernetes.io/component") "broker" }}
      {{- if and $differs $isFromChart (include "rabbitmq-workers.isUnbound" .) }}
        - broker.persistence differs from the PersistentVolumeClaim {{ .metadata.name }}, which
          never got a volume and would stay Pending: see docs/operations/runbooks.md#pending-claim
      {{- else if lt $found.size $wanted.size }}
        - broker.persistence.size is {{ $.root.Values.broker.persistence.size }}, but the volumes
          were created with {{ .spec.resources.requests.storage }}. Did you leave out a values file?
          If not, see docs/operations/runbooks.md#grow-the-volumes
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Prints what a claim asks for, with the keys of broker.persistence. Usage: CLAIM */}}
{{- define "rabbitmq-workers.claimSettings" -}}
size: {{ include "rabbitmq-workers.bytes" .spec.resources.requests.storage | int64 }}
storageClass: {{ .spec.storageClassName | default "" | quote }}
accessModes: {{ toJson .spec.accessModes }}
labels: {{ .metadata.labels | default dict | toJson }}
annotations: {{ .metadata.annotations | default dict | toJson }}
{{- end -}}

{{/* Prints "true" for a claim that has never had a volume. Usage: CLAIM */}}
{{- define "rabbitmq-workers.isUnbound" -}}
  {{- if and (eq (dig "status" "phase" "" .) "Pending") (not .spec.volumeName) }}true{{ end -}}
{{- end -}}

{{/*
Reports an install with fewer brokers than an earlier release of the same name had. The new release
reuses the old volumes, so its brokers would wait forever for their former peers.
*/}}
{{- define "rabbitmq-workers.checks.keptVolumes" -}}
  {{- if and .Release.IsInstall .Values.broker.persistence.enabled -}}
    {{- $replicas := .facts.replicas -}}
    {{- $left := list -}}
    {{- $needed := 0 -}}
    {{- range $ordinal := untilStep $replicas 9 1 -}}
      {{- $name := printf "data-%s-%d" $.facts.broker $ordinal -}}
      {{- $claim := lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $name -}}
      {{- if and $claim (not (include "rabbitmq-workers.isUnbound" $claim)) -}}
        {{- $left = append $left $name -}}
        {{- /* The smallest odd number of brokers that includes this one. */ -}}
        {{- $needed = add $ordinal 1 (mod $ordinal 2) -}}
      {{- end -}}
    {{- end -}}

    {{- with $left }}
      - broker.replicas is {{ $replicas }}, but an earlier release of this name had more brokers and
        left the PersistentVolumeClaim{{ if gt (len .) 1 }}s{{ end }} {{ join ", " . }}. Without
        those brokers, the others may never have a majority again. Set broker.replicas to
        {{ $needed }}, and lower it once the brokers run. To start empty, use another release name
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/*
Reports a `restoreFrom` that would not be restored in full. Otherwise the release would start as if
the restore had worked.
*/}}
{{- define "rabbitmq-workers.checks.restore" -}}
  {{- $replicas := .facts.replicas -}}
  {{- with .Values.broker.persistence.restoreFrom }}
    {{- if and $.Release.IsInstall (ne (len .) $replicas) }}
      - broker.persistence.restoreFrom has {{ len . }} sources, but broker.replicas is
        {{ $replicas }}: restore as many brokers as the backup has, and scale afterwards
    {{- end }}

    {{- range $ordinal, $source := . }}
      {{- $name := printf "data-%s-%d" $.facts.broker $ordinal }}
      {{- $claim := lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $name }}
      {{- $hasOtherSource := ne (dig "spec" "dataSource" "name" "" $claim) $source.name }}

      {{- if and (eq $source.kind "PersistentVolumeClaim") (eq $source.name $name) }}
        - broker.persistence.restoreFrom[{{ $ordinal }}] is the broker's own PersistentVolumeClaim,
          which the broker uses without a restore. Remove restoreFrom
      {{- else if and $claim (or $.Release.IsInstall $hasOtherSource) }}
        - broker.persistence.restoreFrom[{{ $ordinal }}] would not be restored, because the
          PersistentVolumeClaim {{ $name }} exists. To keep its messages, remove restoreFrom. To
          lose its messages and restore the backup, uninstall the release and delete that
          PersistentVolumeClaim first
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports an upgrade that would rename the brokers, such as through fullnameOverride, nameOverride or
clusterDomain. RabbitMQ names its data directory after the node, so a renamed broker would start
without its messages.
*/}}
{{- define "rabbitmq-workers.checks.nodeNames" -}}
  {{- if and .Release.IsUpgrade .Values.broker.persistence.enabled }}
    {{- $name := .facts.broker }}
    {{- range include "rabbitmq-workers.lookup.releaseStatefulSets" . | fromJsonArray }}
      {{- $isBroker := eq (get .metadata.labels "app.kubernetes.io/component") "broker" }}
      {{- /* The chart label includes the alias, which tells two copies of this subchart apart. */}}
      {{- $isThisChart := regexMatch (printf "^%s-v?[0-9]+[.]" $.Chart.Name) (get .metadata.labels "helm.sh/chart") }}
      {{- if and $isBroker $isThisChart (ne .metadata.name $name) }}
        - this upgrade would rename the brokers from {{ .metadata.name }} to {{ $name }}, and they
          would start without their messages. Set fullnameOverride to
          {{ trimSuffix "-broker" .metadata.name }}
      {{- end }}
    {{- end }}

    {{- /*
    Compare node names only while a broker is ready. If none is, the new name may be the fix that
    lets a broker find its data; start.sh checks that case.
    */}}
    {{- if dig "status" "readyReplicas" 0 .facts.liveStatefulSet }}
      {{- $old := "" }}
      {{- range .facts.liveStatefulSet.spec.template.spec.containers }}
        {{- range .env }}
          {{- if eq .name "RABBITMQ_NODENAME" }}
            {{- $old = get . "value" }}
          {{- end }}
        {{- end }}
      {{- end }}

      {{- $default := include "rabbitmq-workers.broker.nodeName" . }}
      {{- $new := .Values.broker.env.RABBITMQ_NODENAME | default $default | toString }}
      {{- $variables := dict "$(POD_NAME)" (print $name "-0") "$(POD_NAMESPACE)" .Release.Namespace }}
      {{- range $variable, $value := $variables }}
        {{- $old = replace $variable $value $old }}
        {{- $new = replace $variable $value $new }}
      {{- end }}

      {{- if and $old (ne $old $new) }}
        - clusterDomain or broker.env.RABBITMQ_NODENAME would rename the node from {{ $old }} to
          {{ $new }}, and it would not find its messages: undo this change
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports an upgrade that replaces another RabbitMQ chart with this one. That would delete the old
brokers, and start ours on empty volumes. A template can't see whether the other chart stays in the
release, so running both needs broker.allowOtherBroker.
*/}}
{{- define "rabbitmq-workers.checks.otherBroker" -}}
  {{- if and .Release.IsUpgrade (not .facts.liveStatefulSet) (not .Values.broker.allowOtherBroker) }}
    {{- range include "rabbitmq-workers.lookup.releaseStatefulSets" . | fromJsonArray }}
      {{- /* Also look for a container named rabbitmq, because an alias changes the chart label. */}}
      {{- $isRabbitMQ := regexMatch "^rabbitmq-v?[0-9]" (get .metadata.labels "helm.sh/chart") }}
      {{- range .spec.template.spec.containers }}
        {{- $isRabbitMQ = or $isRabbitMQ (eq .name "rabbitmq") }}
      {{- end }}

      {{- $hasClaim := .spec.volumeClaimTemplates }}
      {{- range .spec.template.spec.volumes }}
        {{- $hasClaim = or $hasClaim .persistentVolumeClaim }}
      {{- end }}

      {{- $isBroker := eq (get .metadata.labels "app.kubernetes.io/component") "broker" }}
      {{- $isThisChart := and $isBroker (hasSuffix "-broker" .metadata.name) }}
      {{- if and $isRabbitMQ $hasClaim (not $isThisChart) }}
        - the release runs RabbitMQ from another chart, in the StatefulSet {{ .metadata.name }}: if
          this upgrade removes that chart, the new broker starts without its queues, users and
          messages. To move them, follow docs/guides/chart/from-bitnami.md. To run both, or to leave
          them behind, set broker.allowOtherBroker to true
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}
