{{/*
A user may do what the values list, and what its workers need. A permission is a pattern of names,
and matches queues and exchanges alike:

  read     consumes and purges a queue
  write    publishes to an exchange; amq.default reaches every queue, also the delay queues
  either   allows a passive declare, with which a worker checks that a queue exists

Removing a binding takes read on its source and write on its destination, so we avoid giving a name
both. Two cases get both: an exchange in the values that is named like a consumer's queue, and
QUEUE.dead in the recipe for long jobs. That recipe's user may unbind the dead-letter queue, until
the reconciler restores the binding.
*/}}

{{/*
Prints a user's patterns as JSON: {VHOST: {configure, write, read}}.
Usage: dict "root" $ "role" (a key of `.facts.users`)
*/}}
{{- define "rabbitmq-workers.permissions" -}}
  {{- $listed := (get .root.facts.users .role).permissions | default dict -}}
  {{- $workersByVhost := dict -}}
  {{- range .root.facts.workers -}}
    {{- /*
    A worker with `framework: none` may declare its queues only if it has its own user. The shared
    `worker` user never gets that permission, because it also allows deleting the queue.
    */ -}}
    {{- if and (eq .user $.role) (or .hasFramework .componentValues.user) -}}
      {{- $_ := set $workersByVhost .vhost (append (dig .vhost list $workersByVhost) .) -}}
    {{- end -}}
  {{- end -}}

  {{- $permissions := dict -}}
  {{- range $vhost := keys $listed $workersByVhost | uniq -}}
    {{- $needed := dict -}}
    {{- with get $workersByVhost $vhost -}}
      {{- $userInVhost := dict "root" $.root "role" $.role "vhost" $vhost "workers" . -}}
      {{- $needed = include "rabbitmq-workers.permissions.needed" $userInVhost | fromJson -}}
    {{- end -}}

    {{- $patterns := dict -}}
    {{- range list "configure" "write" "read" -}}
      {{- $_ := set $patterns . (include "rabbitmq-workers.permissions.pattern" (dict
            "names" (dig . list $needed)
            "consumed" (eq . "read" | ternary $needed.consumed list)
            "listed" (dig $vhost . "" $listed))) -}}
    {{- end -}}
    {{- $_ := set $permissions $vhost $patterns -}}
  {{- end -}}
  {{- toJson $permissions -}}
{{- end -}}

{{/*
Prints the names that a user's workers need in one virtual host, as JSON: {configure, write, read,
consumed}. They also read each queue in `consumed`, with its dead-letter and delay queues.
Usage: dict "root" $ "role" KEY "vhost" VHOST "workers" LIST
*/}}
{{- define "rabbitmq-workers.permissions.needed" -}}
  {{- $facts := .root.facts -}}
  {{- $declared := list -}}
  {{- $consumed := list -}}
  {{- $produced := list -}}
  {{- $read := list -}}
  {{- $write := list "amq.default" -}}

  {{- range .workers -}}
    {{- if not .hasFramework -}}
      {{- $declared = concat $declared .queues -}}
    {{- else if eq .role "consumer" -}}
      {{- $consumed = concat $consumed .queues -}}
    {{- else -}}
      {{- $produced = concat $produced .queues -}}
    {{- end -}}

    {{- /* `helm test` connects with the credentials of the first framework worker. */ -}}
    {{- $isFirst := and .hasFramework (eq .component (first $facts.frameworkWorkers).component) -}}
    {{- if and $isFirst $.root.Values.tests.enabled -}}
      {{- $read = append $read $facts.testQueue -}}
    {{- end -}}
  {{- end -}}

  {{- range $consumed -}}
    {{- with include "rabbitmq-workers.worker.deadLetterTarget" (dict "root" $.root "name" .) | fromJson -}}
      {{- if .exchange -}}
        {{- $write = append $write .exchange -}}
      {{- else -}}
        {{- $read = append $read .routingKey -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}

  {{- range $produced -}}
    {{- $read = append $read (print . ".dead") -}}
  {{- end -}}
  {{- range $produced -}}
    {{- $isRead := or (has . $read) (has . $consumed) (has (trimSuffix ".dead" .) $consumed) -}}
    {{- if not $isRead -}}
      {{- $write = append $write . -}}
    {{- end -}}
  {{- end -}}

  {{- /* Only the shared user may write to every exchange. Other users list exchanges in `users`. */ -}}
  {{- if eq .role "worker" -}}
    {{- $write = concat $write (list "amq.direct" "amq.fanout" "amq.headers" "amq.match" "amq.topic") -}}
    {{- range $name, $exchange := .root.Values.exchanges -}}
      {{- if eq ($exchange.vhost | default "/") $.vhost -}}
        {{- $write = append $write $name -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}

  {{- toJson (dict
        "configure" $declared
        "write" (concat $write $declared)
        "read" (concat $read $declared)
        "consumed" $consumed) -}}
{{- end -}}

{{/*
Prints a pattern for the `names`, the `consumed` queues with their dead-letter and delay queues, and
whatever `listed` matches. RabbitMQ limits its length, so it leaves out the names that it matches
anyway. If Go can't compile `listed`, regexMatch is false, and every name stays.
Usage: dict "names" LIST "consumed" LIST "listed" PATTERN
*/}}
{{- define "rabbitmq-workers.permissions.pattern" -}}
  {{- $listed := .listed | default "^$" -}}
  {{- $consumed := .consumed | default list -}}
  {{- $delays := include "rabbitmq-workers.queue.delays" . -}}
  {{- $suffixes := list "" ".dead" -}}
  {{- range splitList "|" $delays -}}
    {{- $suffixes = append $suffixes (print ".delay." .) -}}
  {{- end -}}

  {{- $queues := list -}}
  {{- range $queue := $consumed -}}
    {{- range $suffixes -}}
      {{- if not (regexMatch $listed (print $queue .)) -}}
        {{- $queues = append $queues (regexQuoteMeta $queue) -}}
        {{- break -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}

  {{- $alternatives := list -}}
  {{- with $queues -}}
    {{- $anyQueue := uniq . | sortAlpha | join "|" -}}
    {{- $alternatives = list (printf `(?:%s)(?:|\.dead|\.delay\.(?:%s))` $anyQueue $delays) -}}
  {{- end -}}
  {{- range .names -}}
    {{- $isMatched := or (regexMatch $listed .) (has (trimSuffix ".dead" .) $consumed) -}}
    {{- if not $isMatched -}}
      {{- $alternatives = append $alternatives (regexQuoteMeta .) -}}
    {{- end -}}
  {{- end -}}

  {{- if $alternatives -}}
    ^(?:{{ uniq $alternatives | sortAlpha | join "|" }})${{ with .listed }}|{{ . }}{{ end }}
  {{- else -}}
    {{ $listed }}
  {{- end -}}
{{- end -}}
