{{/* Reports names that RabbitMQ or the chart needs for something else. */}}
{{- define "rabbitmq-workers.checks.topologyNames" -}}
  {{- range $kind, $entries := dict "queue" .facts.queues "exchange" .Values.exchanges }}
    {{- range $name, $_ := $entries }}
      {{- $isBuiltIn := and (eq $kind "exchange") (regexMatch `^amq\.(direct|fanout|headers|match|topic)$` $name) }}
      {{- $suffix := include "rabbitmq-workers.queue.hasDeadLetterQueue" . | empty | ternary "" ".dead" }}

      {{- if and (regexMatch `^(amq\.|owner:)` $name) (not $isBuiltIn) }}
        - the {{ $kind }} {{ $name }} has a reserved name: choose one that doesn't begin with amq.
          or owner:
      {{- else if gt (len (print $name $suffix)) 255 }}
        - the {{ $kind }} {{ trunc 30 $name | quote }}... has a name of {{ len $name }} bytes, but
          RabbitMQ allows 255, including a suffix such as .dead: shorten it
      {{- end }}
    {{- end }}
  {{- end }}

  {{- $delaySuffix := printf "[.]delay[.](%s)$" (include "rabbitmq-workers.queue.delays" .) }}
  {{- range $name, $queue := .facts.queues }}
    {{- $dead := printf "%s.dead" $name }}
    {{- $isDeadNameTaken := and (hasKey $.Values.queues $dead) (hasKey $.facts.queues $dead) }}
    {{- $delayed := regexReplaceAll $delaySuffix $name "" }}

    {{- if and $isDeadNameTaken (include "rabbitmq-workers.queue.hasDeadLetterQueue" $queue) }}
      - queues.{{ $dead }} conflicts with the queue that the chart creates for the dead letters of
        {{ $name }}: choose another name, or keep only bindings and its consumers' settings. To
        limit the dead letters, set queues.{{ $name }}.deadLetter.queue to {{ $dead }}, and give
        {{ $dead }} also `deliveryLimit: -1` and `deadLetter: {enabled: false}`
    {{- else if and (ne $delayed $name) (hasKey $.facts.consumers $delayed) }}
      - the queue {{ $name }} conflicts with a delay queue that the chart creates for
        {{ $delayed }}: choose another name
    {{- else if and $.Values.tests.enabled (eq $name $.facts.testQueue) (hasKey $.Values.queues $name) }}
      - queues.{{ $name }} conflicts with the queue that the chart creates for tests.queue: choose
        another name
    {{- end }}
  {{- end }}

  {{- range $name, $policy := .Values.policies }}
    {{- $source := trimSuffix ".dead" $name }}
    {{- if hasKey $.facts.queues $name }}
      - policies.{{ $name }} conflicts with the chart's policy for the queue {{ $name }}: choose
        another name
    {{- else if include "rabbitmq-workers.queue.hasDeadLetterQueue" (get $.facts.queues $source | default dict) }}
      - policies.{{ $name }} conflicts with the chart's policy for the dead letters of
        {{ $source }}: choose another name
    {{- else if get ($policy.definition | default dict) "ha-mode" }}
      - policies.{{ $name }} has ha-mode, but RabbitMQ 4 has no mirroring. Remove the ha- keys, or
        the policy. To replicate queues, list them in queues
    {{- else if not $policy.definition }}
      - policies.{{ $name }}.definition has only null values, but a policy needs a key: to remove
        the policy, set policies.{{ $name }} to null
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Reports queue settings that RabbitMQ would accept, but that would have no effect or lose messages. */}}
{{- define "rabbitmq-workers.checks.queues" -}}
  {{- range $key, $_ := include "rabbitmq-workers.worker.queueOptions" . | fromYaml }}
    {{- if hasKey $.Values.queueDefaults $key }}
      - queueDefaults.{{ $key }} is set, but its default belongs to the workers: move it to
        workerDefaults.{{ $key }}, or to the entries of queues
    {{- end }}
  {{- end }}

  {{- range $name := include "rabbitmq-workers.clientDeclaredQueues" . | fromJsonArray }}
    {{- range $key, $value := omit (get $.Values.queues $name) "adopt" "vhost" }}
      {{- /* Allow `type: classic`: it tells `doctor` that the queue needs no replicas. */}}
      {{- if not (and (eq $key "type") (eq $value "classic")) }}
        - queues.{{ $name }}.{{ $key }} is set, but with adopt: false the chart leaves that queue to
          your programs: remove one of the two
      {{- end }}
    {{- end }}
  {{- end }}

  {{- $supportedTypes := include "rabbitmq-workers.queue.supportedTypes" . | fromJson }}
  {{- range $name, $queue := .facts.queues }}
    {{- $isConsumed := hasKey $.facts.consumers $name }}
    {{- range $key, $types := $supportedTypes }}
      {{- if and (hasKey (dig $name dict $.Values.queues) $key) (not (has $queue.type $types)) }}
        - queues.{{ $name }}.{{ $key }} is set, but {{ $queue.type }} queues do not support it: it
          is for {{ join " and " $types }} queues
        {{- if and (eq $key "deliveryLimit") $isConsumed -}}
          . Limit a handler's attempts with queues.{{ $name }}.retries
        {{- end }}
      {{- end }}
    {{- end }}

    {{- $settings := pick $queue "overflow" "deliveryLimit" }}
    {{- range $key, $value := $queue.arguments }}
      {{- $_ := set $settings (print "arguments." $key) $value }}
    {{- end }}
    {{- range $key, $value := $settings }}
      {{- $path := include "rabbitmq-workers.queue.path" (dict "root" $ "name" $name "key" $key) }}
      {{- $isLimit := has $key (list "deliveryLimit" "arguments.x-delivery-limit") }}
      {{- $isLowLimit := and $isLimit (ge (int $value) 0) (lt (int $value) 5) }}

      {{- if eq $key "arguments.x-queue-type" }}
        - {{ $path }} is not allowed: set {{ trimSuffix $key $path }}type instead
      {{- else if and (eq $queue.type "quorum") (eq (toString $value) "reject-publish-dlx") }}
        - {{ $path }} is reject-publish-dlx, which only classic queues support, and {{ $name }} is a
          quorum queue. Use reject-publish, which refuses new messages, or drop-head, which moves
          the oldest ones to the dead-letter queue, or drops them if there is none
      {{- else if and (eq $queue.type "quorum") $isConsumed $isLowLimit }}
        - {{ $path }} is {{ $value }}, so a crash could dead-letter good messages of {{ $name }}:
          use at least 5, and limit a handler's attempts with queues.{{ $name }}.retries
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Reports bindings that the reconciler couldn't mark or remove. */}}
{{- define "rabbitmq-workers.checks.bindings" -}}
  {{- range .facts.bindings }}
    {{- /*
    Refuse a tilde too. Once a binding has a tilde in its key and any argument, such as the chart's
    x-owner, RabbitMQ 4.3.6 can't list the bindings of that virtual host.
    */}}
    {{- if or (has .routingKey (list "." "..")) (contains "~" .routingKey) }}
      - {{ .path }}.{{ .source }} has the routing key {{ quote .routingKey }}, and the management
        API can't remove such a binding: choose another key
    {{- end }}

    {{- if or (hasKey .arguments "x-owner") (hasSuffix "-with-x" (get .arguments "x-match" | toString)) }}
      - {{ .path }}.{{ .source }} has the argument x-owner, or an x-match that ends in -with-x, but
        the chart marks its bindings with x-owner: match with all or any, on headers that don't
        begin with x-
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports an upgrade that drops a value with bindings, which the reconciler would then keep. The rules
are those of `_keep_unstated_bindings` in admin/topology/claims.py.
*/}}
{{- define "rabbitmq-workers.checks.forgottenBindings" -}}
  {{- $live := .facts.liveDesired.bindings | default list }}
  {{- $desired := fromJson .facts.state.desired }}

  {{- /* A route is a binding without its app's mark. */}}
  {{- $routes := dict }}
  {{- $newRoutes := dict }}
  {{- range $live | empty | ternary list $desired.bindings }}
    {{- $route := set (omit . "arguments") "arguments" (omit .arguments "x-app") | toJson }}
    {{- $_ := set $routes $route true }}
    {{- if not (has . $live) }}
      {{- $_ := set $newRoutes $route true }}
    {{- end }}
  {{- end }}

  {{- /* A value that takes over one routing key of a list replaces the whole list. */}}
  {{- $droppedLists := dict }}
  {{- $movedLists := list }}
  {{- range $live }}
    {{- $app := get .arguments "x-app" }}
    {{- $value := empty $app | ternary (printf "%ss.%s.bindings" .kind .destination) (print "appBindings." $app) }}
    {{- $list := list $value .destination .source | toJson }}
    {{- $route := set (omit . "arguments") "arguments" (omit .arguments "x-app") | toJson }}

    {{- if hasKey $newRoutes $route }}
      {{- $movedLists = append $movedLists $list }}
    {{- else if not (or (hasKey $routes $route) (has $value $desired.statedBindings)) }}
      {{- $_ := set $droppedLists $list $value }}
    {{- end }}
  {{- end }}
  {{- range $movedLists }}
    {{- $_ := unset $droppedLists . }}
  {{- end }}

  {{- with values $droppedLists | uniq | sortAlpha }}
    - the release has bindings that these values no longer mention. If a values file is missing, pass
      all your values. To unbind, keep the rest of each entry, and set {{ join ", " . }} to {} for
      one upgrade, in a values file or with --set-json
  {{- end }}
{{- end -}}

{{/* Reports a queue that would get its own dead letters. */}}
{{- define "rabbitmq-workers.checks.deadLetterLoops" -}}
  {{- range $name, $queue := .facts.queues }}
    {{- if eq (dig "deadLetter" "queue" "" $queue) $name }}
      - queues.{{ $name }}.deadLetter.queue names the queue itself, so {{ $name }} would get its own
        dead letters, and a failed message would loop forever. Name another queue, or remove
        deadLetter.queue to use {{ $name }}.dead
    {{- end }}
  {{- end }}

  {{- range .facts.bindings }}
    {{- $target := include "rabbitmq-workers.worker.deadLetterTarget" (dict "root" $ "name" .destination) | fromJson }}
    {{- if and (eq .kind "queue") (eq .source ($target.exchange | default "")) }}
      {{- $knownTypes := dict "amq.topic" "topic" "amq.fanout" "fanout" (print .destination ".dead") "fanout" }}
      {{- $type := dig .source "type" (get $knownTypes .source) $.Values.exchanges }}

      {{- /* In a topic binding, * stands for one word and # for any number of words. */}}
      {{- $pattern := print "." .routingKey | regexQuoteMeta }}
      {{- if eq $type "topic" }}
        {{- $pattern = $pattern | replace `\.\*` `\.[^.]*` | replace `\.#` `(\.[^.]*)*` }}
      {{- end }}

      {{- /* Without a routing key of its own, a dead letter keeps the key that brought it to the queue. */}}
      {{- $keepsKey := not $target.routingKey }}
      {{- $matchesKey := regexMatch (print "^" $pattern "$") (print "." $target.routingKey) }}
      {{- if or (eq $type "fanout") $keepsKey $matchesKey }}
        - {{ .path }} has {{ .source }}, so {{ .destination }} would get its own dead letters, and a
          failed message would loop forever.
        {{- if hasSuffix ".dead" .source }}
          Move that binding to another queue, such as {{ .destination }}.failures
        {{- else }}
          Send the dead letters to an exchange that {{ .destination }} isn't bound to
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports a binding's source, a dead-letter target or an alternate exchange that the release doesn't
declare. Without it, RabbitMQ would drop messages.
*/}}
{{- define "rabbitmq-workers.checks.targets" -}}
  {{- range .facts.bindings }}
    {{- $error := include "rabbitmq-workers.checks.target" (dict
          "root" $
          "subject" (print .path " has")
          "kind" "exchange"
          "vhost" .vhost
          "name" .source) }}

    {{- /*
    Don't advise declaring QUEUE.dead if the queue's dead letters go elsewhere: the binding would
    get no messages.
    */}}
    {{- $name := trimSuffix ".dead" .source }}
    {{- $queue := dig $name dict $.facts.queues }}
    {{- $isDefaultExchange := and (ne $name .source) $queue.deadLetter (eq $queue.vhost .vhost) }}
    {{- if and $error $isDefaultExchange (ne (toString $queue.deadLetter.exchange) .source) }}
      {{- $setting := include "rabbitmq-workers.queue.path" (dict "root" $ "name" $name "key" "deadLetter") }}
      - {{ .path }} has {{ .source }}, the default dead-letter exchange of the queue {{ $name }},
        but {{ $setting }} turns that exchange off. Set queues.{{ $name }}.deadLetter to
        {enabled: true}, with no other keys. The dead letters of {{ $name }} then go to the queue
        {{ .source }} instead
    {{- else }}
      {{- $error }}
    {{- end }}
  {{- end }}

  {{- $places := list "queues.deadLetter.queue" }}
  {{- /* With broker.definitions, skip the exchanges: the imported file may declare them. */}}
  {{- if not .Values.broker.definitions.existingSecret }}
    {{- $places = concat $places (list
          "queues.deadLetter.exchange"
          "queues.arguments.x-dead-letter-exchange"
          "exchanges.arguments.alternate-exchange"
          "policies.definition.dead-letter-exchange"
          "policies.definition.alternate-exchange") }}
  {{- end }}

  {{- $sections := dict "queues" .facts.queues "exchanges" .Values.exchanges "policies" .Values.policies }}
  {{- range $places }}
    {{- $parts := splitList "." . }}
    {{- $section := index $parts 0 }}
    {{- $map := index $parts 1 }}
    {{- $key := index $parts 2 }}

    {{- range $name, $entry := get $sections $section }}
      {{- with dig $map $key "" $entry }}
        {{- $path := printf "%s.%s.%s" $section $name $map }}
        {{- if eq $section "queues" }}
          {{- $path = include "rabbitmq-workers.queue.path" (dict "root" $ "name" $name "key" $map) }}
        {{- end }}
        {{- $kind := eq $key "queue" | ternary "queue" "exchange" }}
        {{- include "rabbitmq-workers.checks.target" (dict
              "root" $
              "subject" (printf "%s.%s is" $path $key)
              "kind" $kind
              "vhost" ($entry.vhost | default "/")
              "name" (toString .)
              "needsQueue" (eq $kind "exchange")) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports one queue or exchange that the release refers to, but doesn't declare.
Usage: dict "root" $ "subject" START_OF_THE_ERROR "kind" ("queue" or "exchange")
            "vhost" VHOST "name" NAME ["needsQueue" true]
*/}}
{{- define "rabbitmq-workers.checks.target" -}}
  {{- $entries := eq .kind "queue" | ternary .root.facts.queues .root.Values.exchanges }}
  {{- $isDeclared := and (hasKey $entries .name) (eq .vhost (dig .name "vhost" "/" $entries)) }}

  {{- $source := dig (trimSuffix ".dead" .name) dict .root.facts.queues }}
  {{- $hasDeadLetterQueue := include "rabbitmq-workers.queue.hasDeadLetterQueue" $source }}
  {{- $isForDeadLetters := and (hasSuffix ".dead" .name) $hasDeadLetterQueue (eq .vhost $source.vhost) }}

  {{- $builtIn := `^amq\.(direct|fanout|headers|match|topic|rabbitmq\.(event|log|trace))$` }}
  {{- $isBuiltIn := and (eq .kind "exchange") (regexMatch $builtIn .name) }}

  {{- if not (or $isDeclared $isForDeadLetters $isBuiltIn) }}
    - {{ .subject }} {{ .name }}, but there is no {{ .kind }} of that name in the virtual host
      {{ .vhost }}. Correct the name, or add it to {{ .kind }}s
    {{- if .needsQueue }}
      and bind a queue to it, since an exchange keeps no messages
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Reports a virtual host that is reserved, or that the values use without listing it in `vhosts`. */}}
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
