{{/*
The values that only our framework reads, each with its default. These repeat values.yaml, because a
template can't read that file.
*/}}
{{- define "rabbitmq-workers.frameworkOptions" -}}
code: {files: {}}
packageIndex: {url: "", existingSecret: ""}
handler: sample_workers.consumer:handle
{{ include "rabbitmq-workers.worker.queueOptions" . }}
source: sample_workers.producer:greetings
rate: 1
maxUnconfirmed: 500
maxBody: 16Mi
logLevel: info
logFormat: json
trace: false
heartbeatSeconds: 10
connectTimeoutSeconds: 10
{{- end -}}

{{/* Reports values that conflict with a worker's `framework` setting. Usage: SCOPE */}}
{{- define "rabbitmq-workers.checks.framework" -}}
  {{- if .hasCommand }}
    {{- range $key, $value := pick .overrides "source" "ports" "startupProbe" "readinessProbe" "livenessProbe" }}
      {{- if $value }}
        - {{ $.path }}.{{ $key }} is set, but the worker runs its command, which gets no source, port
          or probe. Remove {{ $key }}
      {{- end }}
    {{- end }}
  {{- else if .hasFramework }}
    {{- range $key, $words := pick .componentValues "command" "args" "ports" }}
      {{- if $words }}
        - {{ $.path }}.{{ $key }} is set, but the chart starts `workers` in this image.
        {{- if and (eq $.role "producer") (ne $key "ports") }}
          To run a command of your Python project, set {{ $.path }}.kind to CronJob, and name the
          program in {{ $.path }}.command.
        {{- end }}
          To run your image's own program, without the code in the values, set
          {{ $.path }}.framework to none. See docs/getting-started/own-images.md
      {{- end }}
    {{- end }}
  {{- else }}
    {{- $hasCommand := or .componentValues.command .componentValues.args }}
    {{- $hasOurImage := eq (base .componentValues.image.repository) "rabbitmq-workers" }}
    {{- if or (not .hasImage) (and $hasOurImage (not $hasCommand)) }}
      - {{ $.path }}.framework is none, but the worker has no custom image. Set
        {{ $.path }}.image.repository and {{ $.path }}.image.tag. To turn the worker off, set
        {{ $.path }}.enabled to false
    {{- end }}

    {{- range $name, $probe := pick .overrides "startupProbe" "readinessProbe" "livenessProbe" }}
      {{- if and $probe (not (pick (get $.componentValues $name) "httpGet" "exec" "tcpSocket" "grpc")) }}
        - {{ $.path }}.{{ $name }} has no check, and with framework none there is no default: add
          httpGet, exec, tcpSocket or grpc
      {{- end }}
    {{- end }}

    {{- include "rabbitmq-workers.checks.unreadOptions" . }}
    {{- if not .componentValues.existingSecret }}
      {{- include "rabbitmq-workers.checks.wholeUrl" . }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports framework options that a worker with `framework: none` would ignore. An option in
workerDefaults or `queues` is fine as long as another worker reads it.
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.checks.unreadOptions" -}}
  {{- $paths := list }}
  {{- range $key, $default := include "rabbitmq-workers.frameworkOptions" . | fromYaml }}
    {{- $isSetByWorker := not (kindIs "invalid" (index $.overrides $key)) }}
    {{- $isSetInDefaults := ne (index $.root.Values.workerDefaults $key | toJson) (toJson $default) }}
    {{- if $isSetByWorker }}
      {{- $paths = append $paths (print $.path "." $key) }}
    {{- else if and $isSetInDefaults (not $.root.facts.frameworkWorkers) }}
      {{- $paths = append $paths (print "workerDefaults." $key) }}
    {{- end }}

    {{- range $queue := eq $.role "consumer" | ternary $.queues list }}
      {{- $isSetByQueue := hasKey (dig $queue dict $.root.Values.queues) $key }}
      {{- if and $isSetByQueue (not (hasKey $.root.facts.consumers $queue)) }}
        {{- $paths = append $paths (printf "queues.%s.%s" $queue $key) }}
      {{- end }}
    {{- end }}
  {{- end }}

  {{- range $paths }}
    - {{ . }} is set, but a worker with framework none doesn't read it: remove it, and
    {{- if regexMatch `\.(retries|backoffSeconds)$` . }}
      limit the retries with the queue's deliveryLimit. See docs/guides/chart/clients.md
    {{- else }}
      configure your program with env or args
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports a worker with `framework: none` for which the chart has no complete URL, with the password
in it. Kubernetes could join a URL from variables, but can't percent-encode a password.
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.checks.wholeUrl" -}}
  {{- $values := .root.Values }}
  {{- if and $values.broker.enabled (not .componentValues.user) }}
    - {{ $.path }}.framework is none, so the worker needs its own user. Add `users: {app: {}}` and
      set {{ $.path }}.user to app, or name a Secret with MQ_URL in {{ $.path }}.existingSecret
  {{- else if and $values.externalBroker.url $values.externalBroker.existingSecret }}
    - {{ $.path }}.framework is none, so it needs the whole URL, but externalBroker.url has no
      password: name a Secret with MQ_URL in {{ $.path }}.existingSecret, or add that key to
      externalBroker.existingSecret and remove externalBroker.url
  {{- end }}

  {{- with dig .user "existingSecret" "" $values.users }}
    {{- include "rabbitmq-workers.checks.existingSecret" (dict
          "root" $.root
          "path" (print "users." $.user)
          "values" (dict "existingSecret" .)
          "needed" (list "connection_string")) }}

    {{- range $.root.facts.workers }}
      {{- if and (not .hasFramework) (eq .user $.user) (lt .vhost $.vhost) }}
        - {{ $.path }}.vhost is {{ $.vhost }} and {{ .path }}.vhost is {{ .vhost }}, but
          users.{{ .user }}.existingSecret has one connection_string: add a user for each virtual
          host
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}
