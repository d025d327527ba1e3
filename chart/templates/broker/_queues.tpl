{{/*
Prints the queue settings that only some queue types support, as JSON: each setting with its list of
types.
*/}}
{{- define "rabbitmq-workers.queue.supportedTypes" -}}
  {
    "maxLength": ["quorum", "classic"],
    "messageTtlSeconds": ["quorum", "classic"],
    "overflow": ["quorum", "classic"],
    "deadLetter": ["quorum", "classic"],
    "deliveryLimit": ["quorum"],
    "consumerTimeoutSeconds": ["quorum", "classic"],
    "maxAgeSeconds": ["stream"]
  }
{{- end -}}

{{/*
Prints the keys of an entry of `queues` that configure the broker, as a JSON array. The other keys,
such as `prefetch`, configure the queue's consumers.
Usage: the entry
*/}}
{{- define "rabbitmq-workers.queue.brokerKeys" -}}
  {{- $options := include "rabbitmq-workers.worker.queueOptions" . | fromYaml -}}
  {{- $keys := keys . | sortAlpha -}}
  {{- range $key, $_ := $options -}}
    {{- $keys = without $keys $key -}}
  {{- end -}}
  {{- toJson $keys -}}
{{- end -}}

{{/* Prints the suffixes of the queues NAME.delay.SUFFIX, as in admin/topology/objects.py. */}}
{{- define "rabbitmq-workers.queue.delays" }}5s|1m|10m|6h{{ end -}}

{{/* Prints "true" if the queue dead-letters to NAME.dead. Usage: an entry of `.facts.queues` */}}
{{- define "rabbitmq-workers.queue.hasDeadLetterQueue" -}}
  {{- with .deadLetter -}}
    {{- if and .enabled (not (or .exchange .queue)) }}true{{ end -}}
  {{- end -}}
{{- end -}}

{{/* Prints the names of the queues that the release declares, as a sorted JSON array. Usage: root */}}
{{- define "rabbitmq-workers.queueNames" -}}
  {{- $names := keys .Values.queues -}}
  {{- range .facts.workers -}}
    {{- /*
    Declare each worker's queues. On a shared broker, declare only those that our framework
    consumes, because that broker may refuse a client that redeclares our quorum queue without a
    type. There, any other queue needs an entry in `queues`.
    */ -}}
    {{- if or (not $.facts.isShared) (and .hasFramework (eq .role "consumer")) -}}
      {{- $names = concat $names .queues -}}
    {{- end -}}
  {{- end -}}

  {{- range include "rabbitmq-workers.clientDeclaredQueues" . | fromJsonArray -}}
    {{- $names = without $names . -}}
  {{- end -}}
  {{- uniq $names | sortAlpha | toJson -}}
{{- end -}}

{{/*
Prints the queues that the chart leaves to the user's programs to declare, as a JSON array. These
have `adopt: false`, and only workers with `framework: none` use them.
Usage: root
*/}}
{{- define "rabbitmq-workers.clientDeclaredQueues" -}}
  {{- $names := dict -}}
  {{- range .facts.workers -}}
    {{- range .queues -}}
      {{- if not (dig . "adopt" true $.Values.queues) -}}
        {{- $_ := set $names . true -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}

  {{- range .facts.frameworkWorkers -}}
    {{- range .queues -}}
      {{- $_ := unset $names . -}}
    {{- end -}}
  {{- end -}}
  {{- keys $names | sortAlpha | toJson -}}
{{- end -}}

{{/*
Prints the queues that the release declares as JSON, by name. Each has its type, its virtual host
and what it inherits from `queueDefaults`. The dead-letter queue NAME.dead is left out, because the
reconciler declares it along with NAME.
*/}}
{{- define "rabbitmq-workers.queues" -}}
  {{- $queues := dict -}}
  {{- range $name := include "rabbitmq-workers.queueNames" . | fromJsonArray -}}
    {{- $overrides := get $.Values.queues $name | default dict -}}
    {{- $entry := dict "root" $ "name" $name "overrides" $overrides -}}
    {{- $defaults := include "rabbitmq-workers.queue.defaults" $entry | fromJson -}}
    {{- /* Not `merge`, which treats false as unset. */ -}}
    {{- $queue := mergeOverwrite $defaults (deepCopy $overrides) -}}

    {{- $source := get $queues (trimSuffix ".dead" $name) | default dict -}}
    {{- $isDeadLetterQueue := include "rabbitmq-workers.queue.hasDeadLetterQueue" $source -}}
    {{- if $isDeadLetterQueue -}}
      {{- /*
      An entry for NAME.dead may add bindings and configure consumers. With any other key, or in
      another virtual host, it counts as a separate queue, which checks.topologyNames refuses.
      */ -}}
      {{- $brokerKeys := include "rabbitmq-workers.queue.brokerKeys" $overrides | fromJsonArray -}}
      {{- $otherKeys := without $brokerKeys "bindings" -}}
      {{- $vhost := get $.facts.queueVhosts $name | default $source.vhost -}}
      {{- $isDeadLetterQueue = and (not $otherKeys) (eq $vhost $source.vhost) -}}
    {{- end -}}

    {{- if not $isDeadLetterQueue -}}
      {{- with include "rabbitmq-workers.queue.consumerTimeout" (dict "root" $ "name" $name "queue" $queue) -}}
        {{- $_ := set $queue "consumerTimeoutSeconds" (int .) -}}
      {{- end -}}
      {{- $_ := set $queues $name $queue -}}
    {{- end -}}
  {{- end -}}

  {{- if and .Values.tests.enabled (not (hasKey $queues .facts.testQueue)) -}}
    {{- $vhost := "/" -}}
    {{- with .facts.frameworkWorkers -}}
      {{- $vhost = (first .).vhost | default "/" -}}
    {{- end -}}
    {{- $_ := set $queues .facts.testQueue (dict "type" "quorum" "vhost" $vhost) -}}
  {{- end -}}
  {{- toJson $queues -}}
{{- end -}}

{{/*
Prints what a queue inherits from `queueDefaults`, as JSON.
Usage: dict "root" $ "name" NAME "overrides" (its entry)
*/}}
{{- define "rabbitmq-workers.queue.defaults" -}}
  {{- $facts := .root.facts -}}
  {{- $all := .root.Values.queueDefaults -}}
  {{- $type := .overrides.type | default $all.type -}}
  {{- $defaults := pick $all "type" "arguments" -}}
  {{- $_ := set $defaults "vhost" (get $facts.queueVhosts .name | default "/") -}}

  {{- /* An entry's null removes one inherited argument, or all of them. */ -}}
  {{- $entry := get $facts.queuesWithNulls .name | default dict -}}
  {{- if and (hasKey $entry "arguments") (kindIs "invalid" $entry.arguments) -}}
    {{- $_ := unset $defaults "arguments" -}}
  {{- end -}}
  {{- range $argument, $_ := $entry.arguments -}}
    {{- with $defaults.arguments -}}
      {{- $_ := set $defaults "arguments" (omit . $argument) -}}
    {{- end -}}
  {{- end -}}

  {{- /*
  A queue inherits each limit that its type supports, unless its entry sets that limit or cancels it
  with null.
  */ -}}
  {{- range $key, $limit := omit $all "type" "arguments" "deadLetter" -}}
    {{- $types := get (include "rabbitmq-workers.queue.supportedTypes" $ | fromJson) $key | default (list $type) -}}
    {{- if and (has $type $types) (not (hasKey $entry $key)) -}}
      {{- $_ := set $defaults $key $limit -}}
    {{- end -}}
  {{- end -}}

  {{- /*
  Don't inherit the default dead-letter target if the queue has its own `deadLetter`, or if the
  queue is that target or is bound to it: it would dead-letter to itself.
  */ -}}
  {{- if ne $type "stream" -}}
    {{- $isTarget := eq .name ($all.deadLetter.queue | default "") -}}
    {{- $exchange := $all.deadLetter.exchange | default "" -}}
    {{- $isBoundToTarget := dig "bindings" $exchange false .overrides -}}
    {{- range .root.Values.appBindings -}}
      {{- $isBoundToTarget = or $isBoundToTarget (dig $.name $exchange false .) -}}
    {{- end -}}
    {{- $_ := set $defaults "deadLetter" $all.deadLetter -}}
    {{- if or .overrides.deadLetter $isTarget $isBoundToTarget -}}
      {{- $_ := set $defaults "deadLetter" (pick $all.deadLetter "enabled") -}}
    {{- end -}}
  {{- end -}}
  {{- toJson $defaults -}}
{{- end -}}

{{/*
Prints a default for a queue's consumerTimeoutSeconds, if a handler may run for longer than the 1800
seconds for which RabbitMQ waits. The formula is that of ConsumerSpec.consumer_timeout in the library.
Usage: dict "root" $ "name" NAME "queue" QUEUE
*/}}
{{- define "rabbitmq-workers.queue.consumerTimeout" -}}
  {{- $seconds := 0 -}}
  {{- range get .root.facts.consumers .name | default list -}}
    {{- $timeout := $.queue.timeoutSeconds | default .componentValues.timeoutSeconds | ceil | int -}}
    {{- if gt $timeout 1800 -}}
      {{- $batch := $.queue.batch | default .componentValues.batch | max 1 -}}
      {{- $slots := $.queue.concurrency | default .componentValues.concurrency | max 1 -}}
      {{- $prefetch := $.queue.prefetch | default .componentValues.prefetch | max 1 -}}
      {{- $calls := divf $prefetch (mul $slots $batch) | ceil | int -}}
      {{- if gt $batch 1 -}}
        {{- $calls = mul $calls (add1 $batch) -}}
      {{- end -}}
      {{- $seconds = mul (add1 $calls) $timeout | add 300 | max $seconds -}}
    {{- end -}}
  {{- end -}}

  {{- if and $seconds (dig "adopt" true .queue) -}}
    {{- $config := print .root.Values.broker.extraConfig "\n" .root.Values.broker.advancedConfig -}}
    {{- $isSet := or .queue.consumerTimeoutSeconds (dig "arguments" "x-consumer-timeout" 0 .queue) -}}
    {{- $isSet = or $isSet (regexMatch `(?m)^[^#%\n]*\bconsumer_timeout\b` $config) -}}
    {{- if not $isSet }}{{ $seconds }}{{ end -}}
  {{- end -}}
{{- end -}}

{{/*
Prints the bindings of `queues`, `exchanges` and `appBindings` as JSON: {path, vhost, source,
destination, kind, routingKey, arguments}. An app's binding has the app's name in the argument x-app.
*/}}
{{- define "rabbitmq-workers.bindings" -}}
  {{- $destinations := list -}}
  {{- range $kind, $entries := dict "queue" .Values.queues "exchange" .Values.exchanges -}}
    {{- range $name, $entry := $entries -}}
      {{- $destination := dict "path" (printf "%ss.%s.bindings" $kind $name) "kind" $kind "name" $name -}}
      {{- $destinations = append $destinations (merge $destination (pick $entry "vhost" "bindings")) -}}
    {{- end -}}
  {{- end -}}
  {{- range $app, $queues := .Values.appBindings -}}
    {{- range $name, $bindings := $queues -}}
      {{- $destination := dict "path" (printf "appBindings.%s.%s" $app $name) "kind" "queue" "name" $name -}}
      {{- $destinations = append $destinations (merge $destination (dict "app" $app "bindings" $bindings)) -}}
    {{- end -}}
  {{- end -}}

  {{- $bindings := list -}}
  {{- range $destination := $destinations -}}
    {{- $vhost := .vhost | default "/" -}}
    {{- if eq .kind "queue" -}}
      {{- $queue := or (get $.facts.queues .name) (get $.facts.queues (trimSuffix ".dead" .name)) dict -}}
      {{- $vhost = $queue.vhost | default $vhost -}}
    {{- end -}}
    {{- $mark := hasKey . "app" | ternary (dict "x-app" .app) dict -}}

    {{- range $source, $routes := .bindings -}}
      {{- range $route := $routes -}}
        {{- if kindIs "string" $route -}}
          {{- $route = dict "routingKey" $route -}}
        {{- end -}}
        {{- include "rabbitmq-workers.dropNulls" $route -}}
        {{- $bindings = append $bindings (dict
              "path" $destination.path
              "vhost" $vhost
              "source" $source
              "destination" $destination.name
              "kind" $destination.kind
              "routingKey" ($route.routingKey | default "")
              "arguments" (merge (dict) $mark ($route.arguments | default dict))) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- toJson $bindings -}}
{{- end -}}

{{/*
Prints the queues that get RabbitMQ's own delayed retry, as a JSON array: the quorum queues that are
listed or consumed, but not by our framework, which uses delay queues instead. A queue with a single
active consumer is left out, because later messages overtake a delayed one.
Usage: root
*/}}
{{- define "rabbitmq-workers.delayedRetryQueues" -}}
  {{- $names := list -}}
  {{- range $name, $queue := .facts.queues -}}
    {{- /* Without dead letters, the retry delay could need a new policy, which would displace the user's. */ -}}
    {{- $isListed := and (hasKey $.Values.queues $name) (dig "deadLetter" "enabled" false $queue) -}}
    {{- $isForFramework := hasKey $.facts.consumers $name -}}
    {{- $isForOthers := or (has $name $.facts.customImageQueues) (and $isListed (not $isForFramework)) -}}
    {{- $isSingleActive := dig "arguments" "x-single-active-consumer" false $queue -}}
    {{- if and $isForOthers (eq $queue.type "quorum") (not $isSingleActive) -}}
      {{- $names = append $names $name -}}
    {{- end -}}
  {{- end -}}

  {{- /*
  Leave out dead-letter queues. `workers dead list` requeues the messages that it reads, and a delay
  would hide them from the next command.
  */ -}}
  {{- if $names -}}
    {{- range include "rabbitmq-workers.deadLetterQueues" . | fromJsonArray -}}
      {{- $names = without $names . -}}
    {{- end -}}
  {{- end -}}
  {{- toJson $names -}}
{{- end -}}

{{/* Prints the names of the queues that may get another queue's dead letters, as a JSON array. Usage: root */}}
{{- define "rabbitmq-workers.deadLetterQueues" -}}
  {{- $names := list -}}
  {{- range $name, $_ := .facts.queues -}}
    {{- $target := include "rabbitmq-workers.worker.deadLetterTarget" (dict "root" $ "name" $name) | fromJson -}}
    {{- if $target.exchange -}}
      {{- range $.facts.bindings -}}
        {{- if eq .source $target.exchange -}}
          {{- $names = append $names .destination -}}
        {{- end -}}
      {{- end -}}
    {{- else -}}
      {{- $names = append $names ($target.routingKey | default (print $name ".dead")) -}}
    {{- end -}}
  {{- end -}}
  {{- toJson $names -}}
{{- end -}}

{{/*
Prints the values path that a queue's setting comes from, for error messages: queues.NAME.KEY or
queueDefaults.KEY.
Usage: dict "root" $ "name" NAME "key" DOTTED_KEY
*/}}
{{- define "rabbitmq-workers.queue.path" -}}
  {{- $entry := dig .name dict .root.Values.queues -}}
  {{- $isArgument := hasPrefix "arguments." .key -}}
  {{- $hasArgument := hasKey ($entry.arguments | default dict) (trimPrefix "arguments." .key) -}}
  {{- if $isArgument | ternary $hasArgument (hasKey $entry (splitList "." .key | first)) -}}
    queues.{{ .name }}.{{ .key }}
  {{- else -}}
    queueDefaults.{{ .key }}
  {{- end -}}
{{- end -}}
