{{/*
Reports conflicting names, and topology that RabbitMQ would accept and then lose messages with. The rest is left to the
broker: the reconciler reports what it refuses.
*/}}
{{- define "rabbitmq-workers.checks.topology" -}}
{{- range $about := list "reserved" "queues" "retries" "deadLetters" "bindings" "vhosts" "users" "emptyPolicies" "arguments" }}
{{- include (printf "rabbitmq-workers.checks.%s" $about) $ }}
{{- end }}
{{- end -}}

{{/* The schema can't see this, because it runs before nulls are dropped. */}}
{{- define "rabbitmq-workers.checks.emptyPolicies" -}}
{{- range $name, $policy := .Values.policies }}
{{- if not $policy.definition }}
- policies.{{ $name }}.definition has only null values, but a policy needs a key: to remove the policy, set policies.{{ $name }} to null
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.reserved" -}}
{{- range $key := list "queues" "exchanges" -}}
{{- range $name, $_ := get $.Values $key -}}
{{- if hasPrefix "amq." $name }}
- {{ $key }}.{{ $name }}: names that begin with amq. are reserved by RabbitMQ
{{- else if not $name }}
- {{ $key }} has an entry without a name
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.queues" -}}
{{- $taken := dict -}}
{{- if not .facts.hasApp }}{{ $_ := set $taken .Values.queue.name "queue.name" }}{{ end -}}
{{- range $name, $queue := .facts.queues -}}
{{- if hasKey $.Values.policies $name }}
- policies.{{ $name }} conflicts with the chart's policy for the queue {{ $name }}: choose another name
{{- end }}
{{- if include "rabbitmq-workers.topology.ownDeadLetters" $queue -}}
{{- $dead := printf "%s.dead" $name -}}
{{- $_ := set $taken $dead (printf "the dead letters of %s" $name) -}}
{{- if hasKey $.Values.policies $dead }}
- policies.{{ $dead }} conflicts with the chart's policy for the dead letters of {{ $name }}: choose another name
{{- end }}
{{- end -}}
{{- end -}}
{{- if .Values.tests.enabled -}}
{{- $_ := set $taken (include "rabbitmq-workers.testQueue" .) "tests.enabled" -}}
{{- end -}}
{{- $only := dict "maxLength" (list "quorum" "classic") "messageTtl" (list "quorum" "classic")
      "overflow" (list "quorum" "classic") "deadLetter" (list "quorum" "classic")
      "deliveryLimit" (list "quorum") "retry" (list "quorum") "maxAge" (list "stream") -}}
{{- range $name, $queue := .Values.queues -}}
{{- $type := $queue.type | default "quorum" -}}
{{- with get $taken $name }}
- queues.{{ $name }} conflicts with the queue that the chart creates for {{ . }}: choose another name
{{- end }}
{{- range $key, $types := $only }}
{{- /* On a classic queue, the chart's consumers enforce these two. */}}
{{- $isEnforced := and (has $key (list "deliveryLimit" "retry")) (hasKey $.facts.consumers $name) }}
{{- if and (hasKey $queue $key) (not (has $type $types)) (not $isEnforced) }}
- queues.{{ $name }}.{{ $key }} is set, but {{ $type }} queues do not support it: it is for {{ join " and " $types }} queues
{{- end }}
{{- end }}
{{- if and (eq $type "quorum") (eq ($queue.overflow | default "") "reject-publish-dlx") }}
- queues.{{ $name }}.overflow is reject-publish-dlx, which only classic queues support: use reject-publish or drop-head
{{- end }}
{{- end }}
{{- end -}}

{{/* RabbitMQ declares a queue with these arguments without an error, and they decide when it drops a message. */}}
{{- define "rabbitmq-workers.checks.arguments" -}}
{{- range $name, $queue := .Values.queues }}
{{- $isQuorum := eq ($queue.type | default "quorum") "quorum" }}
{{- range $key, $value := $queue.arguments }}
{{- $path := printf "queues.%s.arguments.%s" $name $key }}
{{- $json := toJson $value }}
{{- if eq $key "x-queue-type" }}
- {{ $path }} is not allowed: set queues.{{ $name }}.type instead
{{- else if and $isQuorum (eq $key "x-overflow") (eq $json `"reject-publish-dlx"`) }}
- {{ $path }} is reject-publish-dlx, which only classic queues support: use reject-publish or drop-head
{{- else if and (eq $key "x-delayed-retry-type") (not (has $value (list "disabled" "all" "failed" "returned"))) }}
- {{ $path }} is {{ $json }}: expected disabled, all, failed or returned
{{- else if and (has $key (list "x-delivery-limit" "x-delayed-retry-min" "x-delayed-retry-max")) (not (regexMatch "^(-1|[0-9]+)$" $json)) }}
- {{ $path }} is {{ $json }}: expected a whole number, without quotes
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.deadLetters" -}}
{{- range $name, $queue := .Values.queues -}}
{{- $path := printf "queues.%s.deadLetter" $name -}}
{{- with $queue.deadLetter }}
{{- range $key := list "exchange" "routingKey" }}
{{- if and $queue.deadLetter.queue (get $queue.deadLetter $key) }}
- {{ $path }}.queue is set, and so is {{ $path }}.{{ $key }}: remove one of them
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
Reports names that are too long or don't exist. Messages are dropped without their binding, dead-letter target or
alternate exchange.
*/}}
{{- define "rabbitmq-workers.checks.bindings" -}}
{{- $definitions := .facts.topology -}}
{{- $declared := dict -}}
{{- range $kind := list "queues" "exchanges" -}}
{{- range index $definitions $kind -}}
{{- $_ := set $declared (printf "%s %s %s" (trimSuffix "s" $kind) .vhost .name) true -}}
{{- /* The limit is in bytes, and includes suffixes that the chart adds. */ -}}
{{- if gt (len .name) 255 }}
- {{ trimSuffix "s" $kind }} {{ .name | trunc 30 | quote }}... has a name of {{ len .name }} bytes, but RabbitMQ allows 255: shorten it in {{ $kind }}, queue.name or the worker's queue
{{- end }}
{{- end -}}
{{- end -}}
{{- $ends := dict -}}
{{- range $i, $_ := .Values.bindings -}}
{{- $vhost := .vhost | default "/" -}}
{{- $_ := set $ends (printf "bindings[%d].source" $i) (list "exchange" $vhost .source) -}}
{{- $_ := set $ends (printf "bindings[%d].destination" $i) (list (.destinationType | default "queue") $vhost .destination) -}}
{{- end -}}
{{- $targets := list (list "queues" "deadLetter" "queue") -}}
{{- /* Exchanges may come from broker.definitions. */ -}}
{{- if not .Values.broker.definitions.existingSecret -}}
{{- $targets = concat $targets (list
      (list "queues" "deadLetter" "exchange")
      (list "queues" "arguments" "x-dead-letter-exchange")
      (list "exchanges" "arguments" "alternate-exchange")
      (list "policies" "definition" "dead-letter-exchange")
      (list "policies" "definition" "alternate-exchange")) -}}
{{- end -}}
{{- $entries := dict "queues" .facts.queues "exchanges" .Values.exchanges "policies" .Values.policies -}}
{{- range $path := $targets -}}
{{- $kind := "exchange" -}}
{{- if eq (last $path) "queue" }}{{ $kind = "queue" }}{{ end -}}
{{- range $name, $entry := get $entries (first $path) -}}
{{- with dig (index $path 1) (last $path) "" $entry -}}
{{- $_ := set $ends (printf "%s.%s.%s" (first $path) $name (rest $path | join ".")) (list $kind ($entry.vhost | default "/") .) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- /* Built-in exchanges. The event exchange needs a plugin. */ -}}
{{- $own := "^exchange .* amq\\.(direct|fanout|headers|match|topic|rabbitmq\\.(event|log|trace))$" -}}
{{- range $path, $end := $ends -}}
{{- $wanted := join " " $end -}}
{{- if not (or (hasKey $declared $wanted) (regexMatch $own $wanted)) }}
- {{ $path }} is {{ last $end }}, but there is no {{ first $end }} of that name in the virtual host {{ index $end 1 }}: add it to {{ first $end }}s, or correct the name
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.vhosts" -}}
{{- $vhosts := concat (list "/") .Values.vhosts -}}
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
