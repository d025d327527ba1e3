{{/*
The reconciler's two input files. In charts/runtime/admin, topology/desired.py and
common/settings.py read them.

The files are in a ConfigMap, because snapshots, `helm diff` and Argo CD hide what changes in a
Secret. So they must never hold a password, or the hash of one.
*/}}

{{/*
Both files, as a ConfigMap's data. A file is quoted only if it has an unprintable character such as
DEL, which a YAML block can't hold.
Usage: root
*/}}
{{- define "rabbitmq-workers.state.data" -}}
data:
  {{- range $name, $text := dict "desired.json" .facts.state.desired "release.json" .facts.state.release }}
  {{- if regexMatch `^[\pL\pM\pN\pP\pS \n]*$` $text }}
  {{ $name }}: |
    {{- trim $text | nindent 4 }}
  {{- else }}
  {{ $name }}: {{ quote $text }}
  {{- end }}
  {{- end }}
{{ end -}}

{{/*
desired.json: the queues, exchanges, bindings, policies and users that the broker should have. The
reconciler turns them into RabbitMQ's definitions.
Usage: root
*/}}
{{- define "rabbitmq-workers.state.desired" -}}
{{- $queues := list -}}
{{- range $name, $queue := .facts.queues -}}
  {{- $entry := dict "name" $name -}}
  {{- range without (include "rabbitmq-workers.queue.brokerKeys" $queue | fromJsonArray) "bindings" -}}
    {{- $_ := set $entry . (get $queue .) -}}
  {{- end -}}

  {{- /*
  `described` tells the reconciler that the queue's entry has settings to apply. With `adopt: false`,
  `type` is not such a setting: it only states what type the existing queue has.
  */ -}}
  {{- $overrides := get $.Values.queues $name | default dict -}}
  {{- $settings := include "rabbitmq-workers.queue.brokerKeys" $overrides | fromJsonArray -}}
  {{- if not (dig "adopt" true $queue) -}}
    {{- $settings = without $settings "type" -}}
  {{- end -}}
  {{- if without $settings "adopt" "vhost" "bindings" -}}
    {{- $_ := set $entry "described" true -}}
  {{- end -}}

  {{- if and (has $name $.facts.customImageQueues) (not $.facts.isShared) -}}
    {{- $_ := set $entry "consumedByOwnImage" true -}}
  {{- end -}}

  {{- /* "failed" delays no nack: a consumer outside the release may be our worker, which nacks to drain. */ -}}
  {{- $retryType := has $name $.facts.customImageQueues | ternary "all" "failed" -}}
  {{- if has $name $.facts.delayedRetryQueues -}}
    {{- $_ := set $entry "delayedRetry" $retryType -}}
  {{- end -}}

  {{- with $queue.maxLengthBytes -}}
    {{- $_ := set $entry "maxLengthBytes" (include "rabbitmq-workers.bytes" . | int64) -}}
  {{- end -}}
  {{- $queues = append $queues $entry -}}
{{- end -}}

{{- /* Don't declare the built-in amq.* exchanges. Their entries only add bindings. */ -}}
{{- $exchanges := list -}}
{{- range $name, $exchange := .Values.exchanges -}}
  {{- if not (hasPrefix "amq." $name) -}}
    {{- $exchanges = append $exchanges (set (omit $exchange "bindings") "name" $name) -}}
  {{- end -}}
{{- end -}}

{{- $bindings := list -}}
{{- range .facts.bindings -}}
  {{- $bindings = append $bindings (omit . "path") -}}
{{- end -}}

{{- /* Only a value that is present, even as {}, replaces the bindings that it listed before. */ -}}
{{- $stated := list -}}
{{- range $section, $entries := dict "queues" .Values.queues "exchanges" .Values.exchanges -}}
  {{- range $name, $entry := $entries -}}
    {{- if hasKey $entry "bindings" -}}
      {{- $stated = append $stated (printf "%s.%s.bindings" $section $name) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- range $app, $_ := .Values.appBindings -}}
  {{- $stated = append $stated (print "appBindings." $app) -}}
{{- end -}}

{{- $policies := list -}}
{{- range $name, $policy := .Values.policies -}}
  {{- $policies = append $policies (set (deepCopy $policy) "name" $name) -}}
{{- end -}}

{{- /* The queues of these consumers get delay queues. */ -}}
{{- $consumers := list -}}
{{- range .facts.frameworkWorkers -}}
  {{- if eq .role "consumer" -}}
    {{- $consumers = append $consumers (pick . "vhost" "queues") -}}
  {{- end -}}
{{- end -}}

{{- $users := list -}}
{{- range $role, $user := .facts.users -}}
  {{- $entry := dict
        "role" $role
        "path" (printf (hasKey $.Values.users $role | ternary "users.%s" "broker.auth (%s)") $role)
        "username" .username
        "tags" (.tags | default list)
        "permissions" (get $.facts.permissions $role) -}}
  {{- $users = append $users (merge $entry .credentials) -}}
{{- end -}}

{
  "version": {{ .facts.isShared | ternary "" .facts.version | toJson }},
  "policyPriority": {{ .facts.isShared | ternary (int .Values.externalBroker.management.policyPriority) 1000 }},
  "vhosts": {{ prepend .Values.vhosts "/" | uniq | toJson }},
  "exchanges": {{ include "rabbitmq-workers.state.lines" $exchanges }},
  "queues": {{ include "rabbitmq-workers.state.lines" $queues }},
  "bindings": {{ include "rabbitmq-workers.state.lines" $bindings }},
  "statedBindings": {{ include "rabbitmq-workers.state.lines" $stated }},
  "policies": {{ include "rabbitmq-workers.state.lines" $policies }},
  "consumers": {{ include "rabbitmq-workers.state.lines" $consumers }},
  "users": {{ include "rabbitmq-workers.state.lines" $users }},
  "importFrom": {{ toJson .Values.broker.definitions.existingSecret }}
}
{{- end -}}

{{/* A JSON array with one object per line, which is small and shows well in a diff. Usage: LIST */}}
{{- define "rabbitmq-workers.state.lines" -}}
[
{{- range $i, $object := . }}
    {{- if $i }},{{ end }}
    {{ toJson $object }}
{{- end }}
  ]
{{- end -}}

{{/* release.json: what the brokers should look like. Usage: root */}}
{{- define "rabbitmq-workers.state.release" -}}
  {{- $broker := .Values.broker -}}
  {{- $hosts := list -}}
  {{- range $ordinal := until ($broker.enabled | ternary .facts.replicas 0) -}}
    {{- $hosts = append $hosts (include "rabbitmq-workers.broker.host" (dict "root" $ "ordinal" $ordinal)) -}}
  {{- end -}}

  {{- $closedPorts := list -}}
  {{- if and $broker.tls.enabled (not $broker.tls.plainListeners) -}}
    {{- $closedPorts = list 5672 15672 15692 -}}
  {{- end -}}

  {{- $consumedQueues := list -}}
  {{- range $worker := .facts.consumerWorkers -}}
    {{- if include "rabbitmq-workers.worker.alwaysRuns" . -}}
      {{- range .queues -}}
        {{- $consumedQueues = append $consumedQueues (list $worker.vhost .) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}

  {{- $classicQueues := list -}}
  {{- range $name := keys .facts.queues .Values.queues | uniq | sortAlpha -}}
    {{- $type := dig $name "type" $.Values.queueDefaults.type $.Values.queues -}}
    {{- if eq $type "classic" -}}
      {{- $classicQueues = append $classicQueues $name -}}
    {{- end -}}
  {{- end -}}

  {{- $warnings := list -}}
  {{- range include "rabbitmq-workers.warnings" . | splitList "\n" -}}
    {{- if hasPrefix "WARNING: " . -}}
      {{- $warnings = append $warnings (trimPrefix "WARNING: " .) -}}
    {{- end -}}
  {{- end -}}

  {{- $release := dict
        "namespace" .Release.Namespace
        "broker" .facts.broker
        "hosts" $hosts
        "owner" .facts.owner
        "consumed_queues" (uniq $consumedQueues)
        "warnings" $warnings -}}
  {{- with .facts.customImageQueues -}}
    {{- $_ := set $release "own_image_queues" . -}}
  {{- end -}}
  {{- with include "rabbitmq-workers.state.unconsumedQueues" . | fromJsonArray -}}
    {{- $_ := set $release "unconsumed_queues" . -}}
  {{- end -}}
  {{- with $classicQueues -}}
    {{- $_ := set $release "classic_queues" . -}}
  {{- end -}}

  {{- if .facts.isShared -}}
    {{- $_ := set $release "vhost" (include "rabbitmq-workers.externalVhost" .) -}}
    {{- $_ := set $release "queues" (keys .facts.queues | sortAlpha) -}}
  {{- else -}}
    {{- $_ := set $release "queues" (keys .facts.queues .Values.queues | uniq | sortAlpha) -}}
    {{- $_ := set $release "version" .facts.version -}}
    {{- $_ := set $release "plugins" $broker.plugins -}}
    {{- $_ := set $release "closed_ports" $closedPorts -}}
    {{- $isGenerated := and $broker.tls.enabled (eq $broker.tls.source "generated") -}}
    {{- $_ := set $release "has_generated_certificate" $isGenerated -}}
  {{- end -}}
  {{- toPrettyJson $release -}}
{{- end -}}

{{/*
Prints the queues that a producer names and no consumer lists, as a JSON array of [VHOST, NAME].
Usage: root
*/}}
{{- define "rabbitmq-workers.state.unconsumedQueues" -}}
  {{- $listed := concat (keys .facts.consumers) .facts.customImageQueues -}}
  {{- $queues := list -}}
  {{- range .facts.workers -}}
    {{- if and (eq .role "producer") .queues (not (has .componentValues.queue $listed)) -}}
      {{- $queues = append $queues (list .vhost .componentValues.queue) -}}
    {{- end -}}
  {{- end -}}
  {{- uniq $queues | toJson -}}
{{- end -}}
