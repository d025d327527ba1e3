{{/*
Checks externalBroker. Its URLs are checked here and not in the schema, because a schema error would
print the password.
*/}}
{{- define "rabbitmq-workers.checks.externalBroker" -}}
  {{- $external := .Values.externalBroker }}
  {{- if $external.url }}
    {{- $host := `([^:@/?#,\s]+|\[[0-9a-fA-F:]+\])(:[0-9]+)?` }}
    {{- $pattern := printf "^amqps?://([^:@/?#]+(:[^:@/?#]+)?@)?%s(,%s)*(/[^/?#]*)?$" $host $host }}
    {{- $isAddress := regexMatch $pattern $external.url }}
    {{- $hasPassword := regexMatch "://[^@/]*:[^@/]*@" $external.url }}

    {{- if not $isAddress }}
      - externalBroker.url is not of the form amqp://user:password@host:5672/vhost: list several
        hosts as host:5672,other:5672, and encode : / @ ? # % in the user, password and vhost as %3A
        %2F %40 %3F %23 %25
    {{- else if not (or $hasPassword $external.existingSecret) }}
      - externalBroker.url has no password, and externalBroker.existingSecret is not set: provide
        the password in one of them
    {{- else if and $hasPassword $external.existingSecret }}
      - externalBroker.url has a password, and externalBroker.existingSecret is set. Remove the
        password from the URL, or remove externalBroker.existingSecret
    {{- end }}

    {{- range .facts.externalPorts }}
      {{- if and $isAddress (or (lt (int .) 1) (gt (int .) 65535)) }}
        - externalBroker.url has the port {{ . }}: expected 1 to 65535
      {{- end }}
    {{- end }}
  {{- else if not $external.existingSecret }}
    {{- $withoutBroker := list }}
    {{- range .facts.workers }}
      {{- if not .componentValues.existingSecret }}
        {{- $withoutBroker = append $withoutBroker (printf "%s.existingSecret" .path) }}
      {{- end }}
    {{- end }}
    {{- if $withoutBroker }}
      - broker.enabled is false, so the workers have no broker: set externalBroker.url,
        externalBroker.existingSecret or {{ join " and " $withoutBroker }}
    {{- end }}
  {{- end }}

  {{- if not (regexMatch "^(https?://[^@/?# ]+(/[^@?# ]*)?)?$" $external.management.url) }}
    - externalBroker.management.url is not of the form https://host:15671. If it has credentials,
      move them to the Secret of externalBroker.management.existingSecret
  {{- end }}

  {{- $key := empty $external.url | ternary "url" "password" }}
  {{- include "rabbitmq-workers.checks.existingSecret" (dict
        "root" .
        "path" "externalBroker"
        "values" $external
        "needed" (list $key)) }}
  {{- include "rabbitmq-workers.checks.existingSecret" (dict
        "root" .
        "path" "externalBroker.tls"
        "values" $external.tls
        "needed" (list "ca" "certificate" "key")) }}

  {{- $hasTlsValues := or $external.tls.existingSecret $external.tls.serverName }}
  {{- if and $hasTlsValues (hasPrefix "amqp://" $external.url) }}
    - externalBroker.tls is set, but externalBroker.url is not amqps://. To use TLS, change the
      URL's scheme to amqps and its port to the broker's TLS port, usually 5671
  {{- end }}

  {{- if .facts.isShared }}
    {{- include "rabbitmq-workers.checks.sharedBroker" . }}
  {{- else }}
    {{- include "rabbitmq-workers.checks.unmanagedBroker" . }}
  {{- end }}
{{- end -}}

{{/*
Reports values that have no effect on an external broker without management credentials, where the
chart can declare nothing.
*/}}
{{- define "rabbitmq-workers.checks.unmanagedBroker" -}}
  {{- $found := list }}
  {{- range $key := list "vhosts" "exchanges" "policies" "users" }}
    {{- if get $.Values $key }}
      {{- $found = append $found $key }}
    {{- end }}
  {{- end }}
  {{- range $name, $queue := .Values.queues }}
    {{- range $key := include "rabbitmq-workers.queue.brokerKeys" $queue | fromJsonArray }}
      {{- $found = append $found (printf "queues.%s.%s" $name $key) }}
    {{- end }}
  {{- end }}
  {{- range $app, $queues := .Values.appBindings }}
    {{- if $queues }}
      {{- $found = append $found (print "appBindings." $app) }}
    {{- end }}
  {{- end }}
  {{- range .facts.workers }}
    {{- if .componentValues.user }}
      {{- $found = append $found (printf "%s.user" .path) }}
    {{- end }}
  {{- end }}
  {{- if .Values.externalBroker.management.url }}
    {{- $found = append $found "externalBroker.management.url" }}
  {{- end }}

  {{- with $found }}
    - {{ join ", " . }} {{ eq (len .) 1 | ternary "is" "are" }} set, but broker.enabled is
      false and externalBroker.management.existingSecret is empty, so the chart declares nothing.
      Set externalBroker.management.existingSecret to a Secret with the credentials of a user who
      has the policymaker tag. See docs/guides/chart/shared-broker.md
  {{- end }}
{{- end -}}

{{/*
Reports values that a shared broker can't take. There a release has one virtual host, and may not
create users or set policies that could match other releases' queues.
*/}}
{{- define "rabbitmq-workers.checks.sharedBroker" -}}
  {{- $external := .Values.externalBroker }}
  {{- $needed := list "username" "password" }}
  {{- if not $external.management.url }}
    {{- $needed = append $needed "url" }}
  {{- end }}
  {{- include "rabbitmq-workers.checks.existingSecret" (dict
        "root" .
        "path" "externalBroker.management"
        "values" $external.management
        "needed" $needed) }}

  {{- if not (or $external.url $external.existingSecret) }}
    - externalBroker.management.existingSecret is set, but nothing names the virtual host: set
      externalBroker.url or externalBroker.existingSecret
  {{- end }}

  {{- $vhosts := empty .Values.vhosts | ternary list (list "vhosts") }}
  {{- range $section, $entries := pick .Values "queues" "exchanges" }}
    {{- range $name, $entry := $entries }}
      {{- if $entry.vhost }}
        {{- $vhosts = append $vhosts (printf "%s.%s.vhost" $section $name) }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- range .facts.workers }}
    {{- if .componentValues.vhost }}
      {{- $vhosts = append $vhosts (printf "%s.vhost" .path) }}
    {{- end }}
  {{- end }}
  {{- range $vhosts }}
    - {{ . }} is set, but on an external broker a release has one virtual host, the one in the
      workers' URL: remove it
  {{- end }}

  {{- range $name, $_ := .Values.policies }}
    - policies.{{ $name }} is set, but on an external broker its pattern could match other releases'
      queues: set limits in queues or queueDefaults
  {{- end }}

  {{- /*
  Allow a user that has only permissions: `workers values` prints such entries, and its output must
  work on a shared broker too.
  */}}
  {{- range $name, $user := .Values.users }}
    {{- if or $user.tags (omit $user "tags" "permissions") }}
      - users.{{ $name }} has more than permissions, but only the broker's owner can create users.
        Remove the entry, and ask the owner for that user. For a worker to connect as that user,
        name a Secret with its MQ_URL in the worker's existingSecret
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Reports externalBroker in a release that runs its own broker. */}}
{{- define "rabbitmq-workers.checks.unusedExternalBroker" -}}
  {{- with .Values.externalBroker }}
    {{- if or .url .existingSecret .management.existingSecret }}
      - externalBroker is set, but broker.enabled is true. To use the external broker, set
        broker.enabled to false. That removes any brokers of this release, so let their queues run
        empty first
    {{- end }}
  {{- end }}
{{- end -}}
