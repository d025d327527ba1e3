{{/*
Adds to `.facts.users` what each worker needs. A permission is a pattern of names, and matches queues and exchanges alike:
  read        consumes and purges a queue
  write       publishes to an exchange; the default exchange, amq.default, reaches every queue
  either      allows a passive declare, with which a worker checks that a queue exists
Removing a binding takes read on its source and write on its destination, so no name gets both, unless the values have
an exchange that is named like a consumer's queue.
*/}}
{{- define "rabbitmq-workers.facts.permissions" -}}
{{- range $key, $user := .facts.users -}}
{{- $byVhost := dict -}}
{{- range $.facts.workers -}}
{{- if eq .user $key }}{{ $_ := set $byVhost .vhost (append (get $byVhost .vhost | default list) .) }}{{ end -}}
{{- end -}}
{{- range $vhost, $workers := $byVhost -}}
{{- $needs := include "rabbitmq-workers.permissions.needed" (dict "root" $ "workers" $workers) | fromJson -}}
{{- $permissions := deepCopy ($user.permissions | default dict) -}}
{{- $listed := get $permissions $vhost | default dict -}}
{{- $_ := set $permissions $vhost (dict
      "configure" ($listed.configure | default "^$")
      "write" (include "rabbitmq-workers.permissions.pattern" (dict "names" $needs.write "listed" $listed.write))
      "read" (include "rabbitmq-workers.permissions.pattern" (dict "names" $needs.read "listed" $listed.read))) -}}
{{- $_ := set $user "permissions" $permissions -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Prints {read, write}, two lists of names, as JSON. Usage: dict "root" $ "workers" (those of one user and virtual host) */}}
{{- define "rabbitmq-workers.permissions.needed" -}}
{{- $root := .root -}}
{{- $read := list -}}
{{- $write := list "amq.default" -}}
{{- $checked := list -}}
{{- range $worker := .workers -}}
{{- range $name := .queues -}}
{{- $checked = append $checked $name -}}
{{- $read = append $read (printf "%s.dead" $name) -}}

{{- if eq $worker.role "consumer" -}}
{{- $read = append $read $name -}}
{{- $queue := dict "root" $root "name" $name "queue" (get $root.facts.queues $name | default dict) -}}
{{- $target := include "rabbitmq-workers.retries.deadLetterVariables" $queue | fromYaml -}}
{{- if $target.MQ_DEAD_LETTER_EXCHANGE -}}
{{- $write = append $write (toString $target.MQ_DEAD_LETTER_EXCHANGE) -}}
{{- else if $target.MQ_DEAD_LETTER_ROUTING_KEY -}}
{{- $read = append $read (toString $target.MQ_DEAD_LETTER_ROUTING_KEY) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- if and $root.Values.tests.enabled (eq .component (first $root.facts.workers).component) -}}
{{- $read = append $read $root.Values.tests.queue -}}
{{- end -}}

{{- /* Only the shared user gets every exchange. Others list theirs in `users`. */ -}}
{{- if not .values.user -}}
{{- $write = concat $write (list "amq.direct" "amq.fanout" "amq.headers" "amq.match" "amq.topic") -}}
{{- range $name, $exchange := $root.Values.exchanges -}}
{{- if eq ($exchange.vhost | default "/") $worker.vhost }}{{ $write = append $write $name }}{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- range $checked }}{{ if not (has . $read) }}{{ $write = append $write . }}{{ end }}{{ end -}}
{{- toJson (dict "read" $read "write" $write) -}}
{{- end -}}

{{/* Prints a pattern that matches exactly the names, and what another pattern matches. Usage: dict "names" LIST "listed" PATTERN */}}
{{- define "rabbitmq-workers.permissions.pattern" -}}
{{- $quoted := list -}}
{{- range .names | uniq | sortAlpha }}{{ $quoted = append $quoted (regexQuoteMeta .) }}{{ end -}}
^(?:{{ join "|" $quoted }})${{ with .listed }}|{{ . }}{{ end }}
{{- end -}}
