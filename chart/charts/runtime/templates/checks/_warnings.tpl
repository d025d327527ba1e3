{{/*
Warnings for NOTES.txt and `doctor`, one per line: about values that can lose messages, or that
don't do what they seem to.
*/}}
{{- define "rabbitmq-workers.warnings" -}}
  {{- if .Values.broker.enabled }}
    {{- include "rabbitmq-workers.warnings.broker" . | include "rabbitmq-workers.unwrap" }}

    {{- $policies := include "rabbitmq-workers.warnings.policies" . | include "rabbitmq-workers.unwrap" }}
    {{- include "rabbitmq-workers.firstLines" (dict "text" $policies "more" "WARNING: and %d more about policies.") }}

    {{- $users := include "rabbitmq-workers.warnings.users" . | include "rabbitmq-workers.unwrap" }}
    {{- include "rabbitmq-workers.firstLines" (dict "text" $users "more" "WARNING: and %d more about users.") }}

    {{- $bindings := include "rabbitmq-workers.warnings.mqtt" . | include "rabbitmq-workers.unwrap" }}
    {{- include "rabbitmq-workers.firstLines" (dict "text" $bindings "more" "WARNING: and %d more about bindings.") }}
  {{- end }}

  {{- if .facts.hasReconciler }}
    {{- $queues := include "rabbitmq-workers.warnings.queues" . | include "rabbitmq-workers.unwrap" }}
    {{- include "rabbitmq-workers.firstLines" (dict "text" $queues "more" "WARNING: and %d more about queues.") }}
  {{- end }}

  {{- $sidecars := include "rabbitmq-workers.warnings.sidecars" . | include "rabbitmq-workers.unwrap" }}
  {{- include "rabbitmq-workers.firstLines" (dict "text" $sidecars "more" "WARNING: and %d more about sidecars.") }}

  {{- include "rabbitmq-workers.warnings.urlReferences" . | include "rabbitmq-workers.unwrap" }}
  {{- include "rabbitmq-workers.warnings.alerts" . | include "rabbitmq-workers.unwrap" }}
  {{- include "rabbitmq-workers.warnings.workers" . | include "rabbitmq-workers.unwrap" }}
{{- end -}}

{{/* Warns about a broker that can lose messages, be down or expose passwords. */}}
{{- define "rabbitmq-workers.warnings.broker" -}}
  {{- with .Values.broker }}
    {{- if not .persistence.enabled }}
      WARNING: broker.persistence.enabled is false: a broker loses its messages whenever its pod is
        replaced.
    {{- else if and (eq .persistence.retentionPolicy.whenDeleted "Delete") (not .persistence.existingClaim) }}
      WARNING: broker.persistence.retentionPolicy.whenDeleted is Delete: uninstalling deletes all
        messages.
    {{- end }}
    {{- if .persistence.restoreFrom }}
      WARNING: broker.persistence.restoreFrom is set: an upgrade would restore a deleted
        PersistentVolumeClaim from that old backup. Remove it once the brokers run.
    {{- end }}

    {{- if eq $.facts.replicas 1 }}
      WARNING: broker.replicas is 1: no messages flow while that broker is down. Use 3 to tolerate
        one failure.
    {{- end }}
    {{- if and .upgradeGuard.enabled (not $.facts.version) }}
      WARNING: broker.upgradeGuard.enabled is true, but upgrades are not guarded: broker.image.tag
        {{ .image.tag }} has no version number, so set broker.upgradeGuard.version.
    {{- end }}

    {{- $terms := regexReplaceAll `(?m)^\s*%.*` .advancedConfig "" }}
    {{- with regexFind `\{\s*\w*(password|passphrase|secret|secret_key|_pass|_token)\s*,\s*<*"` $terms }}
      WARNING: broker.advancedConfig has {{ regexFind `\w+` . }} in plain text, visible to anyone
        who can read ConfigMaps. If rabbitmq.conf has that setting, set it to `$(NAME)` in
        broker.extraConfig, and broker.env.NAME to a `secretKeyRef`.
    {{- end }}

    {{- if and (ne .service.type "ClusterIP") (not .tls.enabled) }}
      WARNING: broker.service.type is {{ .service.type }} without broker.tls.enabled: passwords and
        messages leave the cluster unencrypted.
    {{- else if ne .service.type "ClusterIP" }}
      {{- $plain := list }}
      {{- range $.facts.clientService.ports }}
        {{- if has .protocol (list "amqp" "http") }}
          {{- $plain = append $plain .name }}
        {{- end }}
      {{- end }}
      {{- if $plain }}
        WARNING: broker.service.type is {{ .service.type }} with broker.tls.plainListeners: it
          exposes {{ join ", " $plain }} unencrypted. List only TLS ports, such as amqps, in
          broker.service.ports.
      {{- end }}
    {{- end }}

    {{- $hasTlsValues := or .tls.existingSecret .tls.verifyClients (ne .tls.source "generated") }}
    {{- if and $hasTlsValues (not .tls.enabled) }}
      WARNING: broker.tls.enabled is false: your other broker.tls values have no effect, and traffic
        is unencrypted.
    {{- end }}

    {{- $isTlsOnly := and .tls.enabled (not .tls.plainListeners) }}
    {{- if and .extraPorts $isTlsOnly (not (regexMatch `\.ssl\b` .extraConfig)) }}
      WARNING: broker.extraPorts has {{ (first .extraPorts).name }}, but broker.tls only covers
        AMQP, management and metrics. Add a TLS listener to broker.extraConfig, turn the plaintext listener
        off, and list only the TLS port. See docs/guides/chart/broker.md#tls-for-plugins
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Warns about a user who may do nothing. */}}
{{- define "rabbitmq-workers.warnings.users" -}}
  {{- range $name, $user := .Values.users }}
    {{- if not (or .tags (get $.facts.permissions $name)) }}
      WARNING: users.{{ $name }} has no permissions, tags or workers, so its clients get 530
        NOT_ALLOWED. Set users.{{ $name }}.permissions, or remove the user.
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Warns about a binding in MQTT's syntax. RabbitMQ turns the slashes of an MQTT topic into dots. */}}
{{- define "rabbitmq-workers.warnings.mqtt" -}}
  {{- $hasMqtt := or (has "rabbitmq_mqtt" .Values.broker.plugins) (has "rabbitmq_web_mqtt" .Values.broker.plugins) }}
  {{- range .facts.bindings }}
    {{- if and $hasMqtt (eq .source "amq.topic") (contains "/" .routingKey) }}
      WARNING: {{ .path }} has the key {{ quote .routingKey }}, which matches no MQTT message. Use AMQP's
        syntax, and write {{ .routingKey | replace "/" "." | replace "+" "*" | quote }}. This concerns
        only MQTT publishers.
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Warns when a message would be redelivered forever, or dropped. */}}
{{- define "rabbitmq-workers.warnings.queues" -}}
  {{- $priorities := include "rabbitmq-workers.queue.quorumPriorities" . | int -}}
  {{- range $worker := .facts.consumerWorkers -}}
    {{- range $queue := .queues -}}
      {{- $highest := dig $queue "arguments" "x-max-priority" 0 $.facts.queues | int }}
      {{- $needsClassic := ge $highest ($priorities | default 32) }}
      {{- if and (eq (dig $queue "type" "" $.facts.queues) "classic") (not $needsClassic) }}
        {{- $setting := include "rabbitmq-workers.queue.path" (dict "root" $ "name" $queue "key" "type") }}
        WARNING: {{ $worker.path }} consumes from {{ $queue }}, and {{ $setting }} is classic: a
          message that crashes the worker is redelivered forever. Use quorum
        {{- if and $highest (not $priorities) }} if the broker has RabbitMQ 4.3 or newer. Before that, a
          quorum queue has at most two priorities
        {{- end }}.
      {{- end }}

      {{- $timeout := dig $queue "timeoutSeconds" 0 $.Values.queues | default $worker.componentValues.timeoutSeconds }}
      {{- $limit := dig $queue "consumerTimeoutSeconds" 0 $.facts.queues | int }}
      {{- $isEnforced := or $.facts.isShared $.facts.isBefore43 (ne (dig $queue "type" "" $.facts.queues) "classic") }}
      {{- if and $limit $isEnforced (gt (int $timeout) $limit) }}
        {{- $setting := dict "root" $ "name" $queue "key" "consumerTimeoutSeconds" }}
        WARNING: {{ include "rabbitmq-workers.queue.path" $setting }} is {{ $limit }}, so RabbitMQ takes a
          message back before the timeoutSeconds of {{ $worker.path }}. Raise it, or remove it.
      {{- end }}

      {{- with dig $queue "deadLetter" dict $.Values.queues }}
        {{- if not (or (dig "enabled" true .) .exchange .queue) }}
          WARNING: queues.{{ $queue }}.deadLetter.enabled is false: rejected messages and those over
            the delivery limit are dropped.
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Warns about an entry of `policies` that loses to a queue's own. Go matches no pattern with a lookaround. */}}
{{- define "rabbitmq-workers.warnings.policies" -}}
  {{- $queuesWithPolicy := dict }}
  {{- range $name, $queue := .facts.queues }}
    {{- $deadLetter := $queue.deadLetter | default dict }}
    {{- $hasDeadLetters := or $deadLetter.enabled $deadLetter.exchange $deadLetter.queue }}
    {{- $limits := pick $queue "maxLength" "maxLengthBytes" "maxAgeSeconds" "messageTtlSeconds" "deliveryLimit" }}
    {{- if or $hasDeadLetters $limits }}
      {{- $_ := set $queuesWithPolicy $name $queue }}
    {{- end }}
    {{- if include "rabbitmq-workers.queue.hasDeadLetterQueue" $queue }}
      {{- $_ := set $queuesWithPolicy (print $name ".dead") (dict "type" "quorum" "vhost" $queue.vhost) }}
    {{- end }}
  {{- end }}

  {{- range $key, $policy := .Values.policies }}
    {{- range $name, $queue := $queuesWithPolicy }}
      {{- $types := list "all" "queues" (printf "%s_queues" $queue.type) (print $queue.type "s") }}
      {{- $isForType := has ($policy.applyTo | default "all") $types }}
      {{- $isForVhost := eq ($policy.vhost | default "/") $queue.vhost }}
      {{- if and $isForType $isForVhost (regexMatch $policy.pattern $name) (not (hasKey $policy "priority")) }}
        WARNING: policies.{{ $key }} has no effect on the queue {{ $name }}, or on any other queue that
          has settings. Give it a priority from 1 to 999, or move its settings to the queue's entry of queues
        {{- if not (hasSuffix ".dead" $name) }} or to queueDefaults{{ end }}, as in
          docs/guides/chart/queues.md#let-messages-expire. If the policy is meant only for exchanges or
          other queues, set policies.{{ $key }}.priority to 0.
        {{- break }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Warns about a sidecar without a request. An autoscaler needs a request in every container. */}}
{{- define "rabbitmq-workers.warnings.sidecars" -}}
  {{- range $worker := .facts.workers }}
    {{- $measured := include "rabbitmq-workers.worker.measuredResources" . | fromJsonArray }}
    {{- range $key, $containers := pick .componentValues "extraContainers" "extraInitContainers" }}
      {{- $section := hasKey $worker.overrides $key | ternary $worker.path "workerDefaults" }}
      {{- range $container := $containers }}
        {{- $isSidecar := or (eq $key "extraContainers") (eq (toString .restartPolicy) "Always") }}
        {{- /* A limit counts as a request. Search the text, because `resources` can have any shape. */}}
        {{- $resources := toJson .resources }}
        {{- range $measured }}
          {{- if and $isSidecar (not (regexMatch (printf `"%s":["0-9]` .) $resources)) }}
            WARNING: {{ $container.name }} in {{ $section }}.{{ $key }} has no {{ . }} request, so
              {{ $worker.path }}.autoscaling cannot scale on {{ . }}. Set resources.requests.{{ . }}
              in that container.
          {{- end }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Warns about $(MQ_URL) in a Python worker, which gets the URL as a file. Kubernetes reads $$ as a dollar sign. */}}
{{- define "rabbitmq-workers.warnings.urlReferences" -}}
  {{- $paths := list }}
  {{- range $worker := .facts.frameworkWorkers }}
    {{- $values := .componentValues }}
    {{- $mayHaveUrl := or $values.envFrom $values.existingSecret (hasKey $values.env "MQ_URL") }}
    {{- range $name, $value := $values.env }}
      {{- if and (not $mayHaveUrl) (toString $value | replace "$$" "" | contains "$(MQ_URL)") }}
        {{- $section := hasKey ($worker.overrides.env | default dict) $name | ternary $worker.path "workerDefaults" }}
        {{- $paths = append $paths (printf "%s.env.%s" $section $name) }}
      {{- end }}
    {{- end }}
  {{- end }}

  {{- range uniq $paths }}
    WARNING: {{ . }} refers to $(MQ_URL), which stays text in a Python worker, because its pod has no
      such variable. Set this variable only for workers with framework none. To connect your own pika
      code, see docs/guides/workers/from-pika.md#connect-your-remaining-pika-code
  {{- end }}
{{- end -}}

{{/* Warns about alerts whose metrics nothing scrapes. */}}
{{- define "rabbitmq-workers.warnings.alerts" -}}
  {{- $monitoring := .Values.monitoring }}
  {{- $rule := $monitoring.prometheusRule }}
  {{- $scrapesBrokers := or $monitoring.serviceMonitor.enabled $rule.selectors.broker }}
  {{- $scrapesWorkers := or $monitoring.podMonitor.enabled $rule.selectors.workers }}

  {{- if and $rule.enabled .Values.broker.enabled (not $scrapesBrokers) }}
    WARNING: monitoring.prometheusRule.enabled is true, but the alerts have no metrics of the brokers,
      so RabbitMQQuorumLost never stops firing. Set monitoring.serviceMonitor.enabled to true. If you
      scrape the brokers yourself, set monitoring.prometheusRule.selectors.broker instead.
  {{- end }}
  {{- if and $rule.enabled .facts.frameworkWorkers (not $scrapesWorkers) }}
    WARNING: monitoring.prometheusRule.enabled is true, but the alerts have no metrics of the workers,
      so WorkersMissing may never stop firing. Set monitoring.podMonitor.enabled to true. If you
      scrape the workers yourself, set monitoring.prometheusRule.selectors.workers instead.
  {{- end }}
{{- end -}}

{{/* Warns about workers that would drop messages, ignore a value or lack their image. */}}
{{- define "rabbitmq-workers.warnings.workers" -}}
  {{- with .Values.queueDefaults }}
    {{- if not (or .deadLetter.enabled .deadLetter.exchange .deadLetter.queue) }}
      WARNING: queueDefaults.deadLetter.enabled is false: a message that uses up its retries is
        dropped.
    {{- end }}
  {{- end }}

  {{- range $name, $queue := .Values.queues }}
    {{- range $key, $_ := include "rabbitmq-workers.worker.queueOptions" $ | fromYaml }}
      {{- if and (hasKey $queue $key) (not (hasKey $.facts.consumers $name)) }}
        WARNING: queues.{{ $name }}.{{ $key }} has no effect, since no consumer lists {{ $name }} in
          its queues. Correct the name, or remove the value.
      {{- end }}
    {{- end }}
  {{- end }}

  {{- include "rabbitmq-workers.warnings.consumerThatIsOff" . }}

  {{- range .facts.workers }}
    {{- $own := .overrides.autoscaling }}
    {{- if and $own (not $own.type) (eq .componentValues.autoscaling.type "none") }}
      WARNING: {{ .path }}.autoscaling has no effect without a type. Set {{ .path }}.autoscaling.type to
        {{ if not .isJob }}{{ eq .role "consumer" | ternary "hpa or keda" "hpa" }}, or to {{ end -}}
        none for a fixed number of pods.
    {{- end }}
  {{- end }}

  {{- if and .Values.monitoring.podMonitor.enabled .facts.workers (not .facts.scrapedWorkers) }}
    WARNING: monitoring.podMonitor.enabled has no effect, since no worker has a port named metrics.
      Add one to {{ (last .facts.workers).path }}.ports.
  {{- end }}

  {{- with include "rabbitmq-workers.missingImage" . }}
    WARNING: {{ . }}.
  {{- end }}
{{- end -}}

{{/*
Warns about settings of `consumer` that were probably meant for the consumers that run in its place,
as after `workers values --per-queue`.
*/}}
{{- define "rabbitmq-workers.warnings.consumerThatIsOff" -}}
  {{- /* `handler` and `queues` make no sense for another worker. */}}
  {{- $ignored := list }}
  {{- range $key, $value := omit .Values.consumer "enabled" "handler" "queues" }}
    {{- $isSet := not (has (toJson $value) (list "null" "{}" "[]" `""`)) }}
    {{- $isFromHaProfile := and (eq $key "replicas") (eq (int $value) 3) }}
    {{- if and $isSet (not $isFromHaProfile) }}
      {{- $ignored = append $ignored (print "consumer." $key) }}
    {{- end }}
  {{- end }}

  {{- /* If `consumer` is on, it comes first. */}}
  {{- $first := first .facts.consumerWorkers }}
  {{- if and $ignored $first (ne $first.path "consumer") }}
    WARNING: consumer is off, and {{ $first.path }} doesn't inherit {{ join ", " $ignored }}. If
      other workers need such a value, set it under workerDefaults or workers.NAME instead.
  {{- end }}
{{- end -}}
