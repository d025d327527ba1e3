{{/*
The Jobs of guard.yaml, as a YAML list of {name, events, command, mayShrink}. `mayShrink` means that
the Job may have to remove brokers, and so needs the tools sidecar.
Usage: root
*/}}
{{- define "rabbitmq-workers.guard.jobs" -}}
{{- if .facts.isShared }}
# This Job doesn't run before a rollback: a failed hook would leave the release in pending-rollback.
- name: guard
  events: pre-install,pre-upgrade
  command: [python3, -m, admin, admit]
- name: rollback-guard
  events: pre-rollback
  command: [python3, -m, admin, rollback]
{{- else }}
{{- with include "rabbitmq-workers.guard.upgradeOptions" . }}
- name: guard
  events: pre-upgrade
  mayShrink: {{ contains "--replicas=" . }}
  command:
    - python3
    - -m
    - admin.guard
    - upgrade
    {{- . | nindent 4 }}
{{- end }}
# Helm runs the stored hook of the revision that it goes back to. So every revision has this Job,
# and nothing in it depends on `lookup` or .Release.IsInstall.
- name: rollback-guard
  events: pre-rollback
  mayShrink: true
  command:
    - python3
    - -m
    - admin.guard
    - rollback
    {{- with .facts.version }}
    - {{ print "--version=" . | quote }}
    {{- end }}
    {{- include "rabbitmq-workers.guard.sizeOptions" . | nindent 4 }}
{{- end }}
{{- end -}}

{{/*
The command-line options of the upgrade guard, as a YAML list: one for each check that this upgrade
needs. Prints nothing if it needs no check.
Usage: root
*/}}
{{- define "rabbitmq-workers.guard.upgradeOptions" -}}
{{- /*
Helm runs no pre-upgrade hook in an install. So if this Job runs although .Release.IsInstall is
true, a tool such as Argo CD rendered the chart, without `lookup`. Every sync would then replace the
generated credentials, so these options make the guard refuse.
*/}}
{{- if .Release.IsInstall }}
{{- range include "rabbitmq-workers.generatedCredentials" . | fromJsonArray }}
- {{ print "--generated=" . | quote }}
{{- end }}
{{- end }}

{{- $hasNewImage := ne (include "rabbitmq-workers.guard.liveImage" .) (include "rabbitmq-workers.broker.image" .) }}
{{- if and .Values.broker.upgradeGuard.enabled .facts.version $hasNewImage }}
- {{ print "--version=" .facts.version | quote }}
{{- end }}

{{- if include "rabbitmq-workers.guard.mayChangeQueues" . }}
- --check-queues
{{- end }}

{{- /*
Without `lookup`, an unset broker.replicas renders as 1, even if the release has more brokers.
--keep-size makes the guard refuse such an accidental scale-down.
*/}}
{{- if and (not .facts.liveStatefulSet) (not .facts.hasReplicas) (eq .facts.replicas 1) }}
- --keep-size
{{- else if include "rabbitmq-workers.guard.mayShrink" . }}
{{ include "rabbitmq-workers.guard.sizeOptions" . }}
{{- end }}
{{- end -}}

{{/* The options for a scale-down to this revision's size. Usage: root */}}
{{- define "rabbitmq-workers.guard.sizeOptions" -}}
- --replicas={{ .facts.replicas }}
- --first-leaving-host={{ include "rabbitmq-workers.broker.host" (dict "root" . "ordinal" .facts.replicas) }}.
{{- end -}}

{{/* Prints "true" if an upgrade may remove brokers, or must stop an earlier scale-down. Usage: root */}}
{{- define "rabbitmq-workers.guard.mayShrink" -}}
  {{- /* Somebody may have scaled the StatefulSet by hand, in either direction. */ -}}
  {{- $liveSize := max (dig "spec" "replicas" 0 .facts.liveStatefulSet) .facts.recordedReplicas -}}

  {{- if not .facts.liveStatefulSet -}}
    {{- /* Without a view of the cluster, as under Argo CD, any upgrade may be a scale-down. */ -}}
    true
  {{- else if gt $liveSize .facts.replicas -}}
    true
  {{- else if and (gt $liveSize 1) (include "rabbitmq-workers.lookup.hasRunningGuard" .) -}}
    {{- /*
    The guard of an earlier upgrade is still scaling down, although Helm has stopped waiting for it.
    Only a new guard stops it.
    */ -}}
    true
  {{- end -}}
{{- end -}}

{{/*
Prints the bindings of a desired.json, and what RabbitMQ fixes when it creates a queue or an
exchange, as JSON. In charts/runtime/admin/common, unbinding.py and fixed_settings.py read it.
Usage: the text of desired.json
*/}}
{{- define "rabbitmq-workers.guard.state" -}}
  {{- $fixed := dict "queues" list "exchanges" list -}}
  {{- range $section, $entries := pick (fromJson .) "queues" "exchanges" -}}
    {{- range $entries -}}
      {{- $entry := pick . "name" "vhost" "type" "arguments" "adopt" -}}
      {{- $_ := set $fixed $section (append (get $fixed $section) $entry) -}}
    {{- end -}}
  {{- end -}}
{
  "bindings": {{ include "rabbitmq-workers.state.lines" (fromJson .).bindings }},
  "exchanges": {{ include "rabbitmq-workers.state.lines" $fixed.exchanges }},
  "queues": {{ include "rabbitmq-workers.state.lines" $fixed.queues }}
}
{{- end -}}

{{/*
Prints "true" if an upgrade may change the type or the arguments of a queue or an exchange. A new
entry counts too, unless it is a plain one, because its queue may be left from an earlier revision.
Usage: root
*/}}
{{- define "rabbitmq-workers.guard.mayChangeQueues" -}}
  {{- if .facts.liveDesired -}}
    {{- range $section, $entries := pick (fromJson .facts.state.desired) "queues" "exchanges" -}}
      {{- $before := dict -}}
      {{- range get $.facts.liveDesired $section -}}
        {{- $_ := set $before .name . -}}
      {{- end -}}

      {{- range $entries -}}
        {{- $plain := eq $section "queues" | ternary (dict "type" "quorum" "vhost" .vhost) . -}}
        {{- $old := get $before .name | default $plain -}}
        {{- $hasSameType := deepEqual (pick . "vhost" "type") (pick $old "vhost" "type") -}}
        {{- $hasSameArguments := deepEqual (.arguments | default dict) ($old.arguments | default dict) -}}
        {{- if not (and $hasSameType $hasSameArguments) -}}
          true
        {{- end -}}
      {{- end -}}
    {{- end -}}
  {{- else if not .facts.liveStatefulSet -}}
    {{- /* Without a view of the cluster, as under Argo CD, any upgrade may change a queue. */ -}}
    true
  {{- end -}}
{{- end -}}

{{/* Prints the image of the running brokers, if there are any. Usage: root */}}
{{- define "rabbitmq-workers.guard.liveImage" -}}
  {{- range dig "spec" "template" "spec" "containers" list .facts.liveStatefulSet -}}
    {{- if eq .name "rabbitmq" -}}
      {{- .image -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/*
Prints a JSON array of the values paths that a user must set, or the chart generates credentials.
Usage: root
*/}}
{{- define "rabbitmq-workers.generatedCredentials" -}}
  {{- $paths := list -}}
  {{- with .Values.broker.auth -}}
    {{- $hasScalerPassword := or .scalerPassword (not $.facts.scaler) -}}
    {{- $hasAllValues := and .password .workerPassword .erlangCookie $hasScalerPassword -}}
    {{- if not (or .existingSecret $hasAllValues) -}}
      {{- $paths = append $paths "broker.auth.existingSecret" -}}
    {{- end -}}
  {{- end -}}

  {{- range $name, $_ := .Values.users -}}
    {{- if not (or .existingSecret .password) -}}
      {{- $paths = append $paths (printf "users.%s.existingSecret" $name) -}}
    {{- end -}}
  {{- end -}}

  {{- with .Values.broker.tls -}}
    {{- if and .enabled (eq .source "generated") -}}
      {{- $paths = append $paths "broker.tls.source" -}}
    {{- end -}}
  {{- end -}}
  {{- toJson $paths -}}
{{- end -}}

{{/*
The guard's environment variables, as YAML. The broker's host name ends with a dot, because the
guard must tell "no such Service" from a DNS failure, and only for an absolute name is the cluster's
DNS sure to answer that it doesn't exist.
Usage: root
*/}}
{{- define "rabbitmq-workers.guard.env" -}}
{{- $host := printf "%s.%s.svc.%s." .facts.broker .Release.Namespace .Values.clusterDomain -}}
{{- include "rabbitmq-workers.reconciler.managementEnv" (dict "root" . "host" $host) -}}
{{- if .facts.isShared }}
FILES_CHECKSUM: {{ quote .facts.state.filesChecksum }}
{{- end }}
{{- end -}}

{{/* The sources of the guard's projected volume `secrets`. Usage: root */}}
{{- define "rabbitmq-workers.guard.sources" -}}
- configMap:
    name: {{ .facts.fullname }}-guard-state
- configMap:
    name: {{ .facts.fullname }}-reconciler-state
    optional: true
    items:
      - key: desired.json
        path: previous.json
{{- if .facts.isShared }}
{{- include "rabbitmq-workers.reconciler.externalSources" . }}
{{- else }}
{{- include "rabbitmq-workers.reconciler.cookieSource" . }}
{{- include "rabbitmq-workers.reconciler.credentialsSource" (dict "root" . "role" "administrator") }}
{{- include "rabbitmq-workers.reconciler.caSource" . }}
{{- /* What the previous revision recorded in the brokers' ConfigMap, see broker/configmap.yaml. */}}
- configMap:
    name: {{ .facts.broker }}
    optional: true
    items:
      {{- range list "management-url" "replicas" "version" }}
      - key: {{ . }}
        path: {{ . }}
      {{- end }}
{{- end }}
{{- end -}}

{{/*
Prints pod values as JSON, with each limit cut to its `share`, but never below its request.
Requests are not scaled, because they may already be at a LimitRange's minimum.
Usage: dict "componentValues" VALUES "share" FRACTION
*/}}
{{- define "rabbitmq-workers.guard.scaleLimits" -}}
  {{- $values := deepCopy .componentValues -}}
  {{- $limits := $values.resources.limits | default dict -}}
  {{- range $name, $limit := pick $limits "cpu" "memory" "ephemeral-storage" -}}
    {{- $request := get ($values.resources.requests | default dict) $name | default 0 -}}
    {{- $part := mulf (include "rabbitmq-workers.amount" $limit) $.share -}}
    {{- $amount := maxf $part (include "rabbitmq-workers.amount" $request) -}}

    {{- /* Round up to whole millicores, or to whole KiB. */ -}}
    {{- $unit := eq $name "cpu" | ternary "m" "Ki" -}}
    {{- $unitSize := include "rabbitmq-workers.amount" (print "1" $unit) -}}
    {{- $units := divf $amount $unitSize | ceil | int64 -}}
    {{- $_ := set $limits $name (print $units $unit) -}}
  {{- end -}}
  {{- toJson $values -}}
{{- end -}}
