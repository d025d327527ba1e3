{{/*
Prints the entries of `policies` that match a queue with the highest priority, as JSON. RabbitMQ
applies one of them, unless the queue has a policy of the chart, which beats a priority of 0 or less.
Usage: dict "root" $ "name" QUEUE_NAME "queue" QUEUE
*/}}
{{- define "rabbitmq-workers.policies.obeyed" -}}
  {{- $obeyed := dict -}}
  {{- $highest := 0 -}}
  {{- range $key, $policy := .root.Values.policies -}}
    {{- if include "rabbitmq-workers.policy.matches" (dict "policy" $policy "name" $.name "queue" $.queue) -}}
      {{- $priority := int $policy.priority -}}
      {{- if or (not $obeyed) (gt $priority $highest) -}}
        {{- $obeyed = dict $key $policy -}}
        {{- $highest = $priority -}}
      {{- else if eq $priority $highest -}}
        {{- $_ := set $obeyed $key $policy -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- toJson $obeyed -}}
{{- end -}}

{{/*
Prints "true" if a policy may match a queue, whatever its priority.
Usage: dict "policy" POLICY "name" QUEUE_NAME "queue" QUEUE
*/}}
{{- define "rabbitmq-workers.policy.matches" -}}
  {{- $types := list "all" "queues" (printf "%s_queues" .queue.type) (print .queue.type "s") -}}
  {{- $isForType := has (.policy.applyTo | default "all") $types -}}
  {{- $isForVhost := eq (.policy.vhost | default "/") .queue.vhost -}}
  {{- if and $isForVhost $isForType -}}
    {{- include "rabbitmq-workers.pattern.mayMatch" (dict "pattern" .policy.pattern "name" .name) -}}
  {{- end -}}
{{- end -}}

{{/*
Prints "true" unless one of RabbitMQ's patterns is sure not to match a name. Go has no lookarounds,
such as (?!...), so each is evaluated separately. One in a group or in an alternative counts as
satisfied, and a pattern that Go can't compile counts as a match.
Usage: dict "pattern" PATTERN "name" NAME
*/}}
{{- define "rabbitmq-workers.pattern.mayMatch" -}}
  {{- $body := `(?:\\.|[^()\\]|\((?:\\.|[^()\\])*\))*` -}}
  {{- $lookaround := printf `\(\?<?[=!]%s\)` $body -}}
  {{- $parts := regexSplit $lookaround .pattern -1 -}}
  {{- $plain := join "" $parts -}}

  {{- /* "|PATTERN" matches the empty string unless it fails to compile. */ -}}
  {{- $compiles := regexMatch (print "|" $plain) "" -}}
  {{- $mayMatch := or (regexMatch $plain .name) (not $compiles) -}}

  {{- $hasAlternatives := regexReplaceAll (printf `\(%s\)` $body) $plain "" | contains "|" -}}
  {{- $hasFlags := regexMatch `\(\?[a-z]` $plain -}}
  {{- if and $compiles (not $hasAlternatives) (not $hasFlags) -}}
    {{- range $i, $text := regexFindAll $lookaround .pattern -1 -}}
      {{- $mayMatch = and $mayMatch (include "rabbitmq-workers.pattern.mayHold" (dict
            "before" (slice $parts 0 (add1 $i) | join "")
            "lookaround" $text
            "after" (slice $parts (add1 $i) | join "")
            "name" $.name)) -}}
    {{- end -}}
  {{- end -}}
  {{- if $mayMatch }}true{{ end -}}
{{- end -}}

{{/*
Prints something if a lookaround may hold at a place in a name where the rest of its pattern fits.
Usage: dict "before" PATTERN "lookaround" PATTERN "after" PATTERN "name" NAME
*/}}
{{- define "rabbitmq-workers.pattern.mayHold" -}}
  {{- $kind := regexFind `^\(\?<?[=!]` .lookaround -}}
  {{- $group := print "(?:" (trimPrefix $kind .lookaround) -}}
  {{- $length := splitList "" .name | len -}}

  {{- if not (regexMatch (print "|" .before $group) "") -}}
    true
  {{- else -}}
    {{- range $place := until (add1 $length | int) -}}
      {{- $head := printf "^.{%d}" $place -}}
      {{- $tail := printf ".{%d}$" (sub $length $place) -}}
      {{- if and (regexMatch (print $.before $tail) $.name) (regexMatch (print $head $.after) $.name) -}}
        {{- $test := contains "<" $kind | ternary (print $group $tail) (print $head $group) -}}
        {{- if eq (regexMatch $test $.name) (hasSuffix "=" $kind) }}true{{ end -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
