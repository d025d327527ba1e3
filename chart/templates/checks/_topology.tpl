{{/*
Reports conflicting names, and topology that RabbitMQ would accept and then lose messages with. The rest is left to the
broker: the reconciler reports what it refuses.
*/}}
{{- define "rabbitmq-workers.checks.topology" -}}
{{- include "rabbitmq-workers.checks.topologyNames" . }}
{{- include "rabbitmq-workers.checks.queueDefaults" . }}
{{- include "rabbitmq-workers.checks.queues" . }}
{{- include "rabbitmq-workers.checks.failures" . }}
{{- include "rabbitmq-workers.checks.bindings" . }}
{{- include "rabbitmq-workers.checks.targets" . }}
{{- include "rabbitmq-workers.checks.policies" . }}
{{- if .Values.broker.enabled }}
{{- include "rabbitmq-workers.checks.vhosts" . }}
{{- include "rabbitmq-workers.checks.users" . }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.topologyNames" -}}
{{- range $section, $entries := pick .Values "queues" "exchanges" }}
{{- range $name, $entry := $entries }}
{{- $isBuiltIn := and (eq $section "exchanges") (regexMatch "^amq\\.(direct|fanout|headers|match|topic)$" $name) }}
{{- if not $name }}
- {{ $section }} has an entry without a name
{{- else if and $isBuiltIn (omit $entry "bindings" "vhost") }}
- exchanges.{{ $name }} is built into RabbitMQ: its entry takes only bindings and vhost
{{- else if hasPrefix "owner:" $name }}
- {{ $section }}.{{ $name }}: names that begin with owner: are reserved by the chart
{{- else if and (hasPrefix "amq." $name) (not $isBuiltIn) }}
- {{ $section }}.{{ $name }}: names that begin with amq. are reserved by RabbitMQ
{{- end }}
{{- end }}
{{- end }}

{{- /* The limit is in bytes, and includes suffixes that the chart adds. */}}
{{- range include "rabbitmq-workers.checks.listDeclared" . | fromJsonArray }}
{{- if and (gt (len .name) 255) (not .source) }}
- {{ .kind }} {{ .name | trunc 30 | quote }}... has a name of {{ len .name }} bytes, but RabbitMQ allows 255: shorten it in {{ .kind }}s or where a worker or tests.queue names it
{{- else if and (gt (len .name) 255) (le (len .source) 255) (eq .kind "queue") }}
- queue {{ .source | trunc 30 | quote }}... needs the queue NAME{{ trimPrefix .source .name }}, which has a name of {{ len .name }} bytes, but RabbitMQ allows 255: shorten it in queues or where a worker names it
{{- end }}
{{- end }}

{{- if hasPrefix "amq." .facts.testQueue }}
- tests.queue is {{ .facts.testQueue }}: names that begin with amq. are reserved by RabbitMQ
{{- end }}
{{- end -}}

{{/* Prints the queues and exchanges that the reconciler declares, as JSON. One that the chart adds names its queue in `source`. */}}
{{- define "rabbitmq-workers.checks.listDeclared" -}}
{{- $declared := list -}}
{{- range $name, $exchange := .Values.exchanges -}}
{{- $declared = append $declared (dict "kind" "exchange" "vhost" ($exchange.vhost | default "/") "name" $name) -}}
{{- end -}}
{{- range $name, $queue := .facts.queues -}}
{{- $declared = append $declared (dict "kind" "queue" "vhost" $queue.vhost "name" $name) -}}
{{- if include "rabbitmq-workers.queue.hasDeadLetterQueue" $queue -}}
{{- range list "exchange" "queue" -}}
{{- $declared = append $declared (dict "kind" . "vhost" $queue.vhost "name" (printf "%s.dead" $name) "source" $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toJson $declared -}}
{{- end -}}

{{- define "rabbitmq-workers.checks.queueDefaults" -}}
{{- range $key, $_ := pick .Values.queueDefaults "vhost" "bindings" "adopt" }}
- queueDefaults.{{ $key }} is set, but it has no default: move it to the entries of queues
{{- end }}
{{- range $key, $_ := include "rabbitmq-workers.worker.queueOptions" . | fromYaml }}
{{- if hasKey $.Values.queueDefaults $key }}
- queueDefaults.{{ $key }} is set, but its default belongs to the workers: move it to workerDefaults.{{ $key }}, or to the entries of queues
{{- end }}
{{- end }}
{{- include "rabbitmq-workers.checks.queueValues" (dict "path" "queueDefaults" "values" .Values.queueDefaults "type" .Values.queueDefaults.type) }}
{{- end -}}

{{- define "rabbitmq-workers.checks.queues" -}}
{{- $supportedTypes := include "rabbitmq-workers.queue.supportedTypes" . | fromJson }}
{{- range $name, $queue := .facts.queues }}
{{- $own := get $.Values.queues $name | default dict }}
{{- $dead := printf "%s.dead" $name }}
{{- if and (include "rabbitmq-workers.queue.hasDeadLetterQueue" $queue) (hasKey $.Values.queues $dead) (hasKey $.facts.queues $dead) }}
- queues.{{ $dead }} conflicts with the queue that the chart creates for the dead letters of {{ $name }}: choose another name, keep only bindings and its consumers' settings, or set queues.{{ $name }}.deadLetter.queue to {{ $dead }}
{{- end }}
{{- if and $.Values.tests.enabled (eq $name $.facts.testQueue) (hasKey $.Values.queues $name) }}
- queues.{{ $name }} conflicts with the queue that the chart creates for tests.queue: choose another name
{{- end }}

{{- range $key, $_ := $own }}
{{- $types := get $supportedTypes $key | default (list $queue.type) }}
{{- if not (has $queue.type $types) }}
- queues.{{ $name }}.{{ $key }} is set, but {{ $queue.type }} queues do not support it: it is for {{ join " and " $types }} queues
{{- if and (eq $key "deliveryLimit") (hasKey $.facts.consumers $name) }}; limit a handler's attempts with queues.{{ $name }}.retries{{ end }}
{{- end }}
{{- end }}
{{- if and (eq $queue.type "quorum") (eq ($queue.overflow | default "") "reject-publish-dlx") }}
- {{ include "rabbitmq-workers.queue.path" (list $ $name "overflow") }} is reject-publish-dlx, which only classic queues support, and {{ $name }} is a quorum queue: use reject-publish or drop-head
{{- end }}
{{- include "rabbitmq-workers.checks.queueValues" (dict "path" (printf "queues.%s" $name) "values" $own "type" $queue.type) }}
{{- end }}
{{- end -}}

{{/* Checks `queueDefaults` or an entry of `queues`. Usage: dict "path" PATH "values" MAP "type" QUEUE_TYPE */}}
{{- define "rabbitmq-workers.checks.queueValues" -}}
{{- $deadLetter := .values.deadLetter | default dict }}
{{- range $key := list "exchange" "routingKey" }}
{{- if and $deadLetter.queue (get $deadLetter $key) }}
- {{ $.path }}.deadLetter.queue is set, and so is {{ $.path }}.deadLetter.{{ $key }}: remove one of them
{{- end }}
{{- end }}

{{- /* RabbitMQ declares a queue with these arguments without an error, and they decide when it drops a message. */}}
{{- range $key, $value := .values.arguments }}
{{- $path := printf "%s.arguments.%s" $.path $key }}
{{- $json := toJson $value }}
{{- if eq $key "x-queue-type" }}
- {{ $path }} is not allowed: set {{ $.path }}.type instead
{{- else if and (eq $.type "quorum") (eq $key "x-overflow") (eq $json `"reject-publish-dlx"`) }}
- {{ $path }} is reject-publish-dlx, which only classic queues support: use reject-publish or drop-head
{{- else if and (eq $key "x-delayed-retry-type") (not (has $value (list "disabled" "all" "failed" "returned"))) }}
- {{ $path }} is {{ $json }}: expected disabled, all, failed or returned
{{- else if and (has $key (list "x-delivery-limit" "x-delayed-retry-min" "x-delayed-retry-max")) (not (regexMatch "^(-1|[0-9]+)$" $json)) }}
- {{ $path }} is {{ $json }}: expected a whole number, without quotes
{{- end }}
{{- end }}
{{- end -}}

{{/* Checks one queue of a consumer. The caller replaces $worker. Usage: dict "worker" SCOPE "name" NAME */}}
{{- define "rabbitmq-workers.checks.consumedQueue" -}}
{{- $root := .worker.root }}
{{- if eq (dig "queues" .name "type" "" $root.facts) "stream" }}
- $worker.queues has {{ .name }}, but {{ include "rabbitmq-workers.queue.path" (list $root .name "type") }} is stream, which workers cannot consume: use quorum
{{- end }}

{{- /* Only the queue's own values: a decorator, which the chart can't see, may override the worker's. */}}
{{- $own := get $root.Values.queues .name | default dict }}
{{- range $key := list "concurrency" "batch" }}
{{- if and $own.prefetch (lt (int $own.prefetch) (get $own $key | int)) }}
- queues.{{ $.name }}.prefetch is {{ $own.prefetch }}, less than queues.{{ $.name }}.{{ $key }}, {{ get $own $key }}, which could never be reached: raise prefetch, or remove it
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.bindings" -}}
{{- range $section, $entries := pick .Values "queues" "exchanges" }}
{{- range $name, $entry := $entries }}
{{- range $source, $routes := $entry.bindings }}
{{- if not $routes }}
- {{ $section }}.{{ $name }}.bindings.{{ $source }} is empty, which binds nothing: list a routing key, such as "" for a fanout exchange, or set it to null
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- range .facts.bindings }}
{{- /* RabbitMQ 4.3.6 can't list any binding of a virtual host once one has arguments, such as our mark, and a tilde in its key. */}}
{{- if or (has .routingKey (list "." "..")) (contains "~" .routingKey) }}
- {{ .path }}.{{ .source }} has the routing key {{ quote .routingKey }}, and the management API can't remove such a binding: choose another key
{{- end }}
{{- if or (hasKey .arguments "x-owner") (hasSuffix "-with-x" (get .arguments "x-match" | toString)) }}
- {{ .path }}.{{ .source }} has the argument x-owner, or an x-match that ends in -with-x, but the chart marks its bindings with x-owner: match with all or any, on headers that don't begin with x-
{{- end }}
{{- end }}
{{- end -}}

{{/* Reports names that don't exist. Messages are dropped without their binding, dead-letter target or alternate exchange. */}}
{{- define "rabbitmq-workers.checks.targets" -}}
{{- $declared := dict }}
{{- range include "rabbitmq-workers.checks.listDeclared" . | fromJsonArray }}
{{- $_ := set $declared (printf "%s %s %s" .kind .vhost .name) true }}
{{- end }}
{{- $builtIn := "^amq\\.(direct|fanout|headers|match|topic|rabbitmq\\.(event|log|trace))$" }}

{{- range include "rabbitmq-workers.checks.listTargets" . | fromYamlArray | uniq }}
{{- $isDeclared := hasKey $declared (printf "%s %s %s" .kind .vhost .name) }}
{{- $isBuiltIn := and (eq .kind "exchange") (regexMatch $builtIn .name) }}
{{- if not (or $isDeclared $isBuiltIn) }}
- {{ .subject }} {{ .name }}, but there is no {{ .kind }} of that name in the virtual host {{ .vhost }}: add it to {{ .kind }}s, or correct the name
{{- end }}
{{- end }}
{{- end -}}

{{/* Prints the queues and exchanges that the values refer to, as a YAML list. */}}
{{- define "rabbitmq-workers.checks.listTargets" -}}
{{- range .facts.bindings }}
- {subject: {{ printf "%s has" .path | quote }}, kind: exchange, vhost: {{ quote .vhost }}, name: {{ quote .source }}}
{{- end }}

{{- $places := list (list "queues" "deadLetter" "queue") }}
{{- /* These exchanges may come from broker.definitions. */}}
{{- if not .Values.broker.definitions.existingSecret }}
{{- $places = concat $places (list
      (list "queues" "deadLetter" "exchange")
      (list "queues" "arguments" "x-dead-letter-exchange")
      (list "exchanges" "arguments" "alternate-exchange")
      (list "policies" "definition" "dead-letter-exchange")
      (list "policies" "definition" "alternate-exchange")) }}
{{- end }}
{{- $sections := dict "queues" .facts.queues "exchanges" .Values.exchanges "policies" .Values.policies }}
{{- range $places }}
{{- $section := index . 0 }}
{{- $map := index . 1 }}
{{- $key := index . 2 }}
{{- range $name, $entry := get $sections $section }}
{{- with dig $map $key "" $entry }}
{{- $path := printf "%s.%s.%s" $section $name $map }}
{{- if eq $section "queues" }}{{ $path = include "rabbitmq-workers.queue.path" (list $ $name $map) }}{{ end }}
- subject: {{ printf "%s.%s is" $path $key | quote }}
  kind: {{ eq $key "queue" | ternary "queue" "exchange" }}
  vhost: {{ $entry.vhost | default "/" | quote }}
  name: {{ quote . }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.policies" -}}
{{- range $name, $policy := .Values.policies }}
{{- $source := trimSuffix ".dead" $name }}
{{- if hasKey $.facts.queues $name }}
- policies.{{ $name }} conflicts with the chart's policy for the queue {{ $name }}: choose another name
{{- else if include "rabbitmq-workers.queue.hasDeadLetterQueue" (get $.facts.queues $source | default dict) }}
- policies.{{ $name }} conflicts with the chart's policy for the dead letters of {{ $source }}: choose another name
{{- end }}
{{- /* The schema can't see this, because it runs before nulls are dropped. */}}
{{- if not $policy.definition }}
- policies.{{ $name }}.definition has only null values, but a policy needs a key: to remove the policy, set policies.{{ $name }} to null
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.vhosts" -}}
{{- $vhosts := concat (list "/") .Values.vhosts -}}
{{- if has "chart-reconciler" $vhosts }}
- vhosts has chart-reconciler, where the reconciler keeps its notes: choose another name
{{- end }}
{{- range $key := list "queues" "exchanges" "policies" -}}
{{- range $name, $entry := get $.Values $key -}}
{{- if not (has ($entry.vhost | default "/") $vhosts) }}
- {{ $key }}.{{ $name }}.vhost is {{ $entry.vhost }}, which is not in vhosts: add it there
{{- end }}
{{- end }}
{{- end }}
{{- range $name, $user := .Values.users -}}
{{- range $vhost, $_ := $user.permissions -}}
{{- if not (has $vhost $vhosts) }}
- users.{{ $name }}.permissions has {{ $vhost }}, which is not in vhosts: add it there
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.users" -}}
{{- $auth := .Values.broker.auth -}}
{{- $taken := dict -}}
{{- if not $auth.existingSecret -}}
{{- range $key := list "username" "workerUsername" "scalerUsername" -}}
{{- $_ := set $taken (get $auth $key) (printf "broker.auth.%s" $key) -}}
{{- end -}}
{{- end -}}
{{- range $name, $user := .Values.users -}}
{{- if not (regexMatch "^[a-z0-9]([-a-z0-9]{0,38}[a-z0-9])?$" $name) }}
- users.{{ $name }}: the key becomes part of a Secret name, so use at most 40 lower-case letters, digits and dashes; put any other name in users.{{ $name }}.username
{{- else if has $name (list "administrator" "worker" "scaler") }}
- users.{{ $name }} is reserved for a user in broker.auth: choose another name
{{- end }}
{{- if and $user.existingSecret $user.password }}
- users.{{ $name }}.password is set, but users.{{ $name }}.existingSecret provides it: remove one of them
{{- else if and $user.secretKeys (not $user.existingSecret) }}
- users.{{ $name }}.secretKeys is set, but users.{{ $name }}.existingSecret is empty: name the Secret
{{- end }}
{{- if or $user.username (not $user.existingSecret) }}
{{- $username := $user.username | default $name }}
{{- with get $taken $username }}
- users.{{ $name }} has the name {{ $username | quote }}, which {{ . }} already uses: choose another name
{{- end }}
{{- $_ := set $taken $username (printf "users.%s" $name) }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The workers retry through delay queues. The broker's own limit must stay out of their way. */}}
{{- define "rabbitmq-workers.checks.failures" -}}
{{- range $name, $_ := .facts.consumers }}
{{- $queue := get $.facts.queues $name | default dict }}
{{- $limits := dict
      (include "rabbitmq-workers.queue.path" (list $ $name "deliveryLimit")) $queue.deliveryLimit
      (printf "%s.x-delivery-limit" (include "rabbitmq-workers.queue.path" (list $ $name "arguments"))) (dig "arguments" "x-delivery-limit" nil $queue) }}
{{- range $path, $limit := $limits }}
{{- if and (eq ($queue.type | default "") "quorum") (has (toJson $limit) (list "0" "1" "2" "3" "4")) }}
- {{ $path }} is {{ $limit }}, so a crash could dead-letter good messages of {{ $name }}: use at least 5, and limit a handler's attempts with queues.{{ $name }}.retries
{{- end }}
{{- end }}
{{- end }}

{{- range $name, $queue := .facts.queues }}
{{- $source := regexReplaceAll "[.]delay[.](5s|1m|10m|6h)$" $name "" }}
{{- if and (ne $source $name) (hasKey $.facts.consumers $source) }}
- the queue {{ $name }} conflicts with a delay queue that the chart creates for {{ $source }}: choose another name
{{- end }}
{{- end }}
{{- end -}}
