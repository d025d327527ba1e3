{{/*
Reports definitions that RabbitMQ would fail to import. The rules in files/broker/definitions.yaml describe one release
series, so policy keys and queue arguments are only checked for that series.
*/}}
{{- define "rabbitmq-workers.checks.definitions" -}}
{{- $values := .Values -}}
{{- range $name, $policy := $values.policies }}
{{- include "rabbitmq-workers.checks.pattern" (dict "path" (printf "policies.%s.pattern" $name) "pattern" $policy.pattern) }}
{{- range $key, $_ := $policy.definition }}
{{- if and (hasPrefix "ha-" $key) (not (regexMatch "^v?3\\b" ($.facts.version | default $values.broker.image.tag))) }}
- policies.{{ $name }}.definition.{{ $key }}: RabbitMQ 4 has no mirrored queues; remove this key and use quorum queues, which are replicated
{{- end }}
{{- end }}
{{- end }}
{{- range $name, $user := $values.users }}
{{- range $vhost, $may := $user.permissions }}
{{- range $right, $pattern := $may }}
{{- include "rabbitmq-workers.checks.pattern" (dict "path" (printf "users.%s.permissions.%s.%s" $name $vhost $right) "pattern" $pattern) }}
{{- end }}
{{- end }}
{{- end }}
{{- if or $values.policies $values.exchanges $values.queues $values.bindings }}
{{- include "rabbitmq-workers.facts.rabbitmq" . }}
{{- $known := .facts.rabbitmq }}
{{- $foreign := $known.foreign }}
{{- range $name, $exchange := $values.exchanges }}
{{- $type := $exchange.type | default "direct" }}
{{- $plugin := get $known.exchanges $type }}
{{- if and $plugin (not (has $plugin $values.broker.plugins)) }}
- exchanges.{{ $name }}.type is {{ $type }}, which needs the plugin {{ $plugin }}: add it to broker.plugins
{{- else if and (hasPrefix "x-" $type) (not (or $plugin $foreign (has $type $known.builtIn))) }}
- exchanges.{{ $name }}.type is {{ $type }}, but nothing in broker.plugins provides it: use one of {{ concat (list "direct" "fanout" "topic" "headers") $known.builtIn (keys $known.exchanges) | sortAlpha | join ", " }}
{{- else if and (eq $type "x-delayed-message") (not (hasKey ($exchange.arguments | default dict) "x-delayed-type")) }}
- exchanges.{{ $name }}.arguments has no x-delayed-type: set it to the exchange type that routes after the delay, such as direct
{{- end }}
{{- end }}
{{- range $i, $binding := $values.bindings }}
{{- $weighted := eq (dig .source "type" "" $values.exchanges) "x-consistent-hash" }}
{{- if and $weighted (not (regexMatch "^[0-9]+$" ($binding.routingKey | default ""))) }}
- bindings[{{ $i }}].routingKey is {{ $binding.routingKey | default "" | quote }}, but {{ .source }} is an x-consistent-hash exchange, which expects a weight: use "1" for equal shares
{{- end }}
{{- $match := dig "x-match" "all" (.arguments | default dict) }}
{{- if not (has $match (list "all" "any" "all-with-x" "any-with-x")) }}
- bindings[{{ $i }}].arguments.x-match is {{ $match }}: expected all, any, all-with-x or any-with-x
{{- end }}
{{- end }}
{{- if $known.isOfSeries }}
{{- range $name, $policy := $values.policies }}
{{- $retried := has (get $policy.definition "delayed-retry-type") (list "all" "failed" "returned") }}
{{- if and $retried (not (hasKey $policy.definition "delayed-retry-min")) }}
- policies.{{ $name }}.definition.delayed-retry-type is set, but delayed-retry-min is not: RabbitMQ requires both
{{- end }}
{{- range $key, $value := $policy.definition }}
{{- $path := printf "policies.%s.definition.%s" $name $key }}
{{- if hasKey $known.policies $key }}
{{- include "rabbitmq-workers.checks.form" (dict "path" $path "value" $value "form" (get $known.policies $key)) }}
{{- else if not (hasPrefix "ha-" $key) }}
{{- $plugin := "" }}
{{- range $name, $settings := $known.pluginPolicies }}{{ if hasKey $settings $key }}{{ $plugin = $name }}{{ end }}{{ end }}
{{- if $plugin }}
{{- if contains $plugin (join " " $values.broker.plugins) }}
{{- include "rabbitmq-workers.checks.form" (dict "path" $path "value" $value "form" (get (get $known.pluginPolicies $plugin) $key)) }}
{{- else }}
- {{ $path }} needs the plugin rabbitmq_{{ $plugin }}: add it to broker.plugins
{{- end }}
{{- else if not $foreign }}
- {{ $path }} is not a policy key: use one of {{ keys $known.policies | sortAlpha | join ", " }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- range $name, $queue := $values.queues }}
{{- $type := $queue.type | default "quorum" }}
{{- range $key, $value := $queue.arguments }}
{{- $path := printf "queues.%s.arguments.%s" $name $key }}
{{- $types := list }}
{{- range $other, $arguments := $known.arguments }}{{ if hasKey $arguments $key }}{{ $types = append $types $other }}{{ end }}{{ end }}
{{- if eq $key "x-queue-type" }}
- {{ $path }} is not allowed: set queues.{{ $name }}.type instead
{{- else if eq $key "x-queue-master-locator" }}
- {{ $path }} is no longer supported, and RabbitMQ would not create the queue: use x-queue-leader-locator
{{- else if has $type $types }}
{{- include "rabbitmq-workers.checks.form" (dict "path" $path "value" $value "form" (get (get $known.arguments $type) $key)) }}
{{- else if $types }}
- {{ $path }} is set, but {{ $type }} queues do not support it: it is for {{ join " and " $types }} queues
{{- end }}
{{- end }}
{{- $own := $queue.arguments | default dict }}
{{- if and (hasKey $own "x-dead-letter-routing-key") (not (hasKey $own "x-dead-letter-exchange")) }}
- queues.{{ $name }}.arguments.x-dead-letter-routing-key is set, but x-dead-letter-exchange is not: RabbitMQ requires both
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
Checks a value against its format in files/broker/definitions.yaml. Usage: dict "path" PATH "value" VALUE "form" FORMAT
*/}}
{{- define "rabbitmq-workers.checks.form" -}}
{{- $text := include "rabbitmq-workers.text" .value -}}
{{- if kindIs "slice" .form }}
{{- if not (has .value .form) }}
- {{ .path }} is {{ $text }}: expected {{ join " or " .form }}
{{- end }}
{{- else }}
{{- $forms := dict
      "text" (list "string" "" "a string")
      "boolean" (list "bool" "" "true or false")
      "number" (list "" "^[0-9]+$" "a whole number, without quotes")
      "integer" (list "" "^-?[0-9]+$" "a whole number, without quotes")
      "age" (list "string" "^[0-9]+[YMDhms]$" "a number followed by Y, M, D, h, m or s, such as 7D") }}
{{- $bounds := kindIs "map" .form | ternary .form dict }}
{{- $form := get $forms (empty $bounds | ternary .form "number") }}
{{- $fits := regexMatch (index $form 1) $text }}
{{- if index $form 0 }}
{{- $fits = and $fits (kindIs (index $form 0) .value) }}
{{- else }}
{{- $fits = and $fits (not (kindIs "string" .value)) }}
{{- end }}
{{- if not $fits }}
- {{ .path }} is {{ toJson .value }}: expected {{ index $form 2 }}
{{- else if and $bounds (or (lt (int64 .value) (int64 $bounds.least)) (gt (int64 .value) (int64 ($bounds.most | default .value)))) }}
- {{ .path }} is {{ $text }}: expected at least {{ int64 $bounds.least }}{{ with $bounds.most }} and at most {{ int64 . }}{{ end }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
Reports an invalid regular expression. RabbitMQ uses PCRE, but Helm can only compile RE2. PCRE syntax such as (?!...) is
rewritten first, and patterns that cannot be rewritten are accepted.
Usage: dict "path" PATH "pattern" STRING
*/}}
{{- define "rabbitmq-workers.checks.pattern" -}}
{{- $own := regexMatch "\\\\Q|\\(\\?[R0-9&('#|+-]|\\(\\?P[>=]|\\(\\*[A-Z]" .pattern -}}
{{- $common := regexReplaceAll "\\\\." .pattern "\\d" -}}
{{- $common = regexReplaceAll "\\(\\?(<?[=!]|>)" $common "(?:" -}}
{{- $common = regexReplaceAll "\\{[0-9]+(,[0-9]*)?\\}" $common "+" -}}
{{- $common = regexReplaceAll "([*+?])\\+" $common "$1" -}}
{{- if not (or $own (regexMatch (printf "^(?:%s|)" $common) "")) }}
- {{ .path }} is {{ quote .pattern }}, which is not a valid regular expression{{ if hasPrefix "*" .pattern }}: use ".*" to match everything{{ end }}
{{- else if and (not $own) (regexMatch `(^|[^\\])\[[^\]]*\\[dswDSW]-[^\]]` .pattern) }}
- {{ .path }} is {{ quote .pattern }}, but RabbitMQ rejects a range that starts with \w, \d or \s: put the dash last in the brackets
{{- end }}
{{- end -}}
