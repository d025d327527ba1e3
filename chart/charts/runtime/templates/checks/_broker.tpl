{{/* Reports broker settings that would cost a quorum, or keep a broker's pod from starting. */}}
{{- define "rabbitmq-workers.checks.broker" -}}
  {{- $broker := .Values.broker }}
  {{- /*
  Helm would adopt a StatefulSet that is being deleted. Kubernetes would then finish deleting it,
  and leave the release without brokers.
  */}}
  {{- if .facts.terminating }}
    - the StatefulSet {{ .facts.broker }} from an earlier release is still being deleted: wait until
      it is gone, then install again
  {{- end }}

  {{- $budget := $broker.podDisruptionBudget }}
  {{- $spare := div (sub .facts.replicas 1) 2 }}
  {{- if and $budget.enabled (gt $spare 0) (gt (int64 $budget.maxUnavailable) $spare) }}
    - broker.podDisruptionBudget.maxUnavailable is {{ $budget.maxUnavailable }}, but with
      broker.replicas {{ .facts.replicas }} queues lose their quorum if more than {{ $spare }} can
      be down: use at most {{ $spare }}
  {{- end }}
  {{- if and (gt .facts.replicas 1) (lt (int $broker.terminationGracePeriodSeconds) 60) }}
    - broker.terminationGracePeriodSeconds is {{ $broker.terminationGracePeriodSeconds }}, with
      broker.replicas {{ .facts.replicas }}: a clustered broker needs at least 60 seconds to hand
      over its queues and stop
  {{- end }}

  {{- with $broker.persistence }}
    {{- if and (not .enabled) (or .existingClaim .restoreFrom) }}
      - broker.persistence.{{ empty .existingClaim | ternary "restoreFrom" "existingClaim" }} is
        set, but broker.persistence.enabled is false, so the broker would start without those
        messages. To use them, set broker.persistence.enabled to true
    {{- else if and .existingClaim .restoreFrom }}
      - broker.persistence.existingClaim and broker.persistence.restoreFrom are both set. To keep
        the messages on {{ .existingClaim }}, remove restoreFrom. To start from the backup without
        them, remove existingClaim
    {{- else if and .existingClaim (gt $.facts.replicas 1) }}
      - broker.persistence.existingClaim is set, but broker.replicas is {{ $.facts.replicas }}, and
        brokers cannot share a volume. To keep the messages on {{ .existingClaim }}, set
        broker.replicas to 1. To start without them, remove existingClaim
    {{- end }}
  {{- end }}

  {{- $scope := dict "path" "broker" "componentValues" $broker "overrides" $broker }}
  {{- include "rabbitmq-workers.checks.rootContainers" $scope }}

  {{- /*
  Check the pod's mounts here, because older Kubernetes doesn't validate a StatefulSet's pod
  template: it deletes a broker, and then can't create the replacement.
  */}}
  {{- if or $broker.extraVolumes $broker.extraVolumeMounts }}
    {{- with (include (print .Template.BasePath "/broker/statefulset.yaml") . | fromYaml).spec }}
      {{- include "rabbitmq-workers.checks.mounts" (dict
            "path" "broker"
            "pod" .template.spec
            "claims" .volumeClaimTemplates) }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Refuses Bitnami's image, and RabbitMQ 3 and 4.0, which can't boot with the chart's configuration. A
custom image may have version numbers of its own, so a tag counts only if the image is called rabbitmq,
or if the tag has -management, as RabbitMQ's own tags do.
*/}}
{{- define "rabbitmq-workers.checks.version" -}}
  {{- $image := .Values.broker.image }}
  {{- $stated := .Values.broker.upgradeGuard.version }}
  {{- $tooOld := `^v?(3|4\.0)([.-]|$)` }}
  {{- $isRabbitmqTag := or (eq (base $image.repository) "rabbitmq") (contains "-management" $image.tag) }}
  {{- $migrate := "To bring over the queues and messages of an older broker, see docs/guides/chart/from-bitnami.md" }}

  {{- if regexMatch `bitnami\w*/rabbitmq$` $image.repository }}
    - broker.image.repository is {{ $image.repository }}, but the chart needs the folders of the
      official image. Remove broker.image. {{ $migrate }}
  {{- else if regexMatch $tooOld $stated }}
    - broker.upgradeGuard.version is {{ $stated }}, but the chart needs RabbitMQ 4.1 or newer. Use
      an image with a newer RabbitMQ, and set this value to that version. {{ $migrate }}
  {{- else if and (not $stated) $isRabbitmqTag (regexMatch $tooOld $image.tag) }}
    - broker.image.tag is {{ $image.tag }}, but the chart needs RabbitMQ 4.1 or newer. Use a newer
      tag, such as {{ .Chart.AppVersion }}-management. If the tag isn't RabbitMQ's version, put that
      version in broker.upgradeGuard.version. {{ $migrate }}
  {{- end }}
{{- end -}}

{{/*
Reports a memory limit that is too small, and a watermark at which the broker would block publishers
always, or too late. The limit must be at least 256Mi, because a broker is killed with 128Mi, and
blocks publishers with 192Mi. The watermark must be at least 64Mi, because an idle broker uses more.
*/}}
{{- define "rabbitmq-workers.checks.memory" -}}
  {{- $memory := .facts.memory }}
  {{- $watermark := include "rabbitmq-workers.text" .Values.broker.memoryWatermark }}
  {{- $limit := dig "limits" "memory" "not set" .facts.resources.broker | include "rabbitmq-workers.text" }}

  {{- if not (regexMatch "^([1-9][0-9]?%|[0-9]+([kMGT]|[KMGT]i)?)$" $watermark) }}
    - broker.memoryWatermark is {{ $watermark }}: expected a percentage such as 60%, or a
      whole-number quantity such as 2Gi
  {{- else if not $memory.watermark }}
    - broker.memoryWatermark is {{ $watermark }} of broker.resources.limits.memory, which is
      {{ $limit }}: set the limit, or the watermark itself, to a quantity such as 2Gi
  {{- else if and $memory.limit (lt (int64 $memory.limit) (mul 256 1024 1024)) }}
    - broker.resources.limits.memory is {{ $limit }}, but with less than 256Mi a broker is killed or
      accepts no messages. Use at least 256Mi to try the chart, and 1Gi or more for real traffic
  {{- else if lt (int64 $memory.watermark) (mul 64 1024 1024) }}
    - broker.memoryWatermark is {{ $watermark }}, which is {{ $memory.watermark }} bytes, but an
      idle broker uses over 64Mi, so the broker would accept no messages. Use a value such as 60%,
      and check the unit of broker.resources.limits.memory, {{ $limit }}
  {{- else if and $memory.limit (ge (int64 $memory.watermark) (int64 $memory.limit)) }}
    - broker.memoryWatermark is {{ $watermark }}, not below broker.resources.limits.memory,
      {{ $limit }}: the broker would run out of memory before it blocks publishers. Lower the
      watermark or raise the limit
  {{- end }}
{{- end -}}

{{/* Reports a volume so small that the broker would block publishers. */}}
{{- define "rabbitmq-workers.checks.disk" -}}
  {{- $persistence := .Values.broker.persistence }}
  {{- if and $persistence.enabled (not $persistence.existingClaim) }}
    {{- $size := include "rabbitmq-workers.bytes" $persistence.size | int64 }}
    {{- $smallest := div (mul 3 .facts.memory.freeDisk) 2 }}
    {{- $setting := regexFind `(?m)^\s*disk_free_limit\.absolute\s*=\s*\S+` .Values.broker.extraConfig | trim }}
    {{- $customLimit := regexFind `[^\s=]+$` $setting | trimSuffix "B" | include "rabbitmq-workers.bytes" | int64 }}

    {{- if not $size }}
      - broker.persistence.size is {{ $persistence.size }}: expected a quantity such as 8Gi
    {{- else if lt $size $smallest }}
      - broker.persistence.size is {{ $persistence.size }}, but the broker blocks publishers unless
        {{ .facts.memory.freeDisk }} bytes stay free: use at least
        {{ divf $smallest 1048576 | ceil }}Mi, or lower broker.memoryWatermark or
        broker.resources.limits.memory
    {{- else if ge $customLimit $size }}
      - broker.extraConfig has {{ $setting }}, not below broker.persistence.size,
        {{ $persistence.size }}: the broker would always block publishers. Lower
        disk_free_limit.absolute, or use a larger volume
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports duplicate volumes and mount paths, mounts without a volume, and a single file inside a
read-only volume, where the kubelet can only create a folder to mount on. It reads the rendered pod,
because the chart's own volumes depend on other values.
Usage: dict "path" PATH "pod" POD_SPEC ["claims" CLAIM_TEMPLATES]
*/}}
{{- define "rabbitmq-workers.checks.mounts" -}}
  {{- $volumes := list }}
  {{- range .claims }}
    {{- $volumes = append $volumes .metadata.name }}
  {{- end }}

  {{- $readOnlyVolumes := list }}
  {{- range .pod.volumes }}
    {{- if has .name $volumes }}
      - {{ $.path }}.extraVolumes has {{ .name }}, but the pod already has a volume of that name:
        choose another name
    {{- end }}
    {{- $volumes = append $volumes .name }}
    {{- if or .configMap .secret .projected }}
      {{- $readOnlyVolumes = append $readOnlyVolumes .name }}
    {{- end }}
  {{- end }}

  {{- $paths := list -}}
  {{- $mounts := (first .pod.containers).volumeMounts }}
  {{- range $mounts }}
    {{- $path := trimSuffix "/" .mountPath }}
    {{- if has $path $paths }}
      - {{ $.path }}.extraVolumeMounts has {{ .mountPath }}, but the container already has a mount
        there: choose another path
    {{- end }}
    {{- $hasSubPath := or .subPath .subPathExpr }}
    {{- range $mounts }}
      {{- $outerPath := trimSuffix "/" .mountPath }}
      {{- if and $hasSubPath (has .name $readOnlyVolumes) (hasPrefix (printf "%s/" $outerPath) $path) }}
        - {{ $.path }}.extraVolumeMounts has {{ $path }}, which is in {{ $outerPath }}, a read-only
          mount. A single file can't be mounted there with subPath, so choose a path outside that mount
      {{- end }}
    {{- end }}
    {{- if not (has .name $volumes) }}
      - {{ $.path }}.extraVolumeMounts has {{ .name }}, but there is no volume of that name: add it
        to {{ $.path }}.extraVolumes, or use one of {{ sortAlpha $volumes | join ", " }}
    {{- end }}

    {{- $paths = append $paths $path }}
  {{- end }}
{{- end -}}
