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
Prints "true" unless one of RabbitMQ's patterns is sure not to match a name. Go has no lookarounds.
So the usual one, a leading ^(?!...), is evaluated separately, and any other counts as satisfied.
Usage: dict "pattern" PATTERN "name" NAME
*/}}
{{- define "rabbitmq-workers.pattern.mayMatch" -}}
  {{- $body := `(?:\\.|[^()\\]|\((?:\\.|[^()\\])*\))*` -}}
  {{- $leading := printf `^\^\(\?!(%s)\)[^|]*$` $body -}}
  {{- $excluded := regexReplaceAll $leading .pattern "^(?:${1})" -}}
  {{- $isExcluded := and (regexMatch $leading .pattern) (regexMatch $excluded .name) -}}

  {{- /* "|PATTERN" matches the empty string unless it fails to compile. */ -}}
  {{- $plain := regexReplaceAll (printf `\(\?<?[=!]%s\)` $body) .pattern "" -}}
  {{- $compiles := regexMatch (print "|" $plain) "" -}}
  {{- if and (not $isExcluded) (or (regexMatch $plain .name) (not $compiles)) }}true{{ end -}}
{{- end -}}
