{{/*
Probes, Services, workers and users stand on these: another value says the same, or nothing can. Where a line is fine with
another value, the pattern has the one that is not.
*/}}
{{- define "rabbitmq-workers.faults.settings" -}}
{{- with .Values.broker.extraConfig }}
{{- include "rabbitmq-workers.faults.lines" $ }}
{{- $ports := "ports are fixed: use broker.extraPorts for others, and broker.service for those outside" }}
{{- $ways := dict
      "management\\.path_prefix" "set broker.managementPath"
      "(listeners\\.(tcp|ssl)(|\\.default|\\.[^=\\s]+\\s*=\\s*(\\S*:)?567[12])|(management|prometheus)\\.(tcp|ssl)\\.port|management\\.listener\\.[a-z.]+)" $ports
      "(management|prometheus)\\.(tcp|ssl)\\.ip\\s*=\\s*(127\\.|::1|localhost)\\S*" "probes and monitors come from outside; networkPolicy keeps others away"
      "prometheus\\.path" "monitors ask for /metrics"
      "vm_memory_high_watermark\\.relative" "its absolute one wins over this: set broker.memoryWatermark"
      "disk_free_limit\\.relative" "its absolute one wins over this: write disk_free_limit.absolute"
      "(management\\.)?(load_definitions|definitions\\.[a-z_.]+)" "set broker.definitions"
      "cluster_formation\\.peer_discovery_backend" "brokers find each other by broker.replicas"
      "management\\.disable_basic_auth\\s*=\\s*true" "`helm test` and KEDA log in so"
      "default_user" "set broker.auth.username"
      "default_pass" "set broker.auth.password"
      "default_vhost" "set vhosts" }}
{{- if $.Values.broker.tls.enabled }}
{{- $key := "ssl_options\\.(verify\\s*=\\s*verify_none|fail_if_no_peer_cert\\s*=\\s*true)" }}
{{- $_ := set $ways $key "broker.tls.verifyClients says it, and gives the workers a certificate" }}
{{- end }}
{{- range $key, $way := $ways }}
{{- with regexFind (printf "(?m)^\\s*%s\\s*(=|#|$)" $key) $.Values.broker.extraConfig }}
- broker.extraConfig has {{ trimAll "=# \t\r\n" . }}, which the chart stands on: {{ $way }}
{{- end }}
{{- end }}
{{- $backends := regexFindAll "(?m)^\\s*auth_backends\\..*" . -1 | join " " }}
{{- if and $backends (not (contains "internal" $backends)) }}
- broker.extraConfig has auth_backends without internal, by which administrator and workers log in: add it, as `auth_backends.2 = internal`
{{- end }}
{{- /* The lines are in a ConfigMap. `$(NAME)` is a variable to the broker, and `encrypted:` can be read by it alone. */}}
{{- with regexFind "(?m)^\\s*[\\w.-]*(password|passphrase|secret|secret_key|acl_token|\\.default_pass)\\s*=\\s*([^$e\\s]|\\$[^(]|e[^n])" . }}
- broker.extraConfig has {{ splitList "=" . | first | trim }} in clear, for all who may read ConfigMaps: write `$(NAME)` for its value, and set broker.env.NAME to a `secretKeyRef` with the `name` of a Secret and its `key`
{{- end }}
{{- /* The chart's first one is PLAIN, and a line of the same number takes its place. */}}
{{- if and (regexMatch "(?m)^\\s*auth_mechanisms\\.1\\s*=" .) (not (regexMatch "(?m)^\\s*auth_mechanisms\\.\\w+\\s*=\\s*PLAIN\\b" .)) }}
- broker.extraConfig has auth_mechanisms.1 without PLAIN, by which the workers log in: give yours a number of its own, as `auth_mechanisms.3 = EXTERNAL`
{{- end }}
{{- $writes := or $.Values.broker.extraVolumeMounts (not $.Values.broker.securityContext.readOnlyRootFilesystem) }}
{{- if not (or $writes (regexMatch "(?m)^\\s*log\\.dir\\s*=" .)) }}
{{- with regexFind "(?m)^\\s*log\\.file\\s*=\\s*([^f\\s]|f[^a])\\S*" . }}
- broker.extraConfig has {{ trim . }}, and the broker's file system is read-only: leave it out, as the container's output has the log, or mount a volume for it with broker.extraVolumeMounts
{{- end }}
{{- end }}
{{- end }}
{{- with .Values.broker.advancedConfig }}
{{- with regexFind "\\b(path_prefix|tcp_listeners|ssl_listeners|load_definitions)\\b" . }}
- broker.advancedConfig has {{ . }}, which the chart stands on: use {{ dict "path_prefix" "broker.managementPath" "load_definitions" "broker.definitions" | dig . "broker.tls and broker.extraPorts" }}
{{- end }}
{{- if not (regexMatch "\\.\\s*(%.*\\s*)*$" .) }}
- broker.advancedConfig does not end with a full stop, without which the broker cannot read it: [{rabbit, [...]}].
{{- end }}
{{- end }}
{{- with $env := .Values.broker.env }}
{{- $node := get $env "RABBITMQ_NODENAME" | toString }}
{{- if and $node (gt (int $.Values.broker.replicas) 1) (not (contains "$(POD_NAME)" $node)) }}
- broker.env.RABBITMQ_NODENAME is set, and broker.replicas is {{ $.Values.broker.replicas }}: brokers of one name are no cluster; leave it out
{{- else if and (not $node) (eq (get $env "RABBITMQ_USE_LONGNAME" | toString) "false") }}
- broker.env.RABBITMQ_USE_LONGNAME is false, and the names of the brokers are long: leave it out, or set broker.env.RABBITMQ_NODENAME too
{{- end }}
{{- range $name, $way := dict
      "HOME" "the chart's files are there"
      "RABBITMQ_ADVANCED_CONFIG_FILE" "set broker.advancedConfig"
      "RABBITMQ_CONFIG_FILE" "set broker.extraConfig"
      "RABBITMQ_CONFIG_FILES" "set broker.extraConfig"
      "RABBITMQ_CONF_ENV_FILE" "set broker.env"
      "RABBITMQ_DEFAULT_PASS" "set broker.auth.password"
      "RABBITMQ_DEFAULT_USER" "set broker.auth.username"
      "RABBITMQ_DEFAULT_VHOST" "set vhosts"
      "RABBITMQ_DIST_PORT" "ports are fixed"
      "RABBITMQ_ENABLED_PLUGINS_FILE" "set broker.plugins"
      "RABBITMQ_ERLANG_COOKIE" "set broker.auth.erlangCookie"
      "RABBITMQ_LOAD_DEFINITIONS" "set broker.definitions"
      "RABBITMQ_MNESIA_BASE" "messages are kept on the volume of broker.persistence"
      "RABBITMQ_MNESIA_DIR" "messages are kept on the volume of broker.persistence"
      "RABBITMQ_NODE_PORT" "ports are fixed" }}
{{- if hasKey $env $name }}
- broker.env.{{ $name }} is set, which the chart stands on or does not read: {{ $way }}
{{- end }}
{{- end }}
{{- range $name := list "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS" "RABBITMQ_CTL_ERL_ARGS" }}
{{- if contains "-proto_dist" (get $env $name | toString) }}
- broker.env.{{ $name }} has -proto_dist: leave it out, as the pod's addresses and broker.tls.betweenBrokers say it
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
Lines of broker.extraConfig that keep the broker from starting. What may be a password is not repeated. A text in three
quotes has lines of its own, and plugins from elsewhere have settings of their own.
*/}}
{{- define "rabbitmq-workers.faults.lines" -}}
{{- $text := .Values.broker.extraConfig -}}
{{- include "rabbitmq-workers.facts.rabbitmq" . -}}
{{- $rules := .facts.rabbitmq -}}
{{- if and $rules.isOfSeries (not $rules.foreign) (not (contains "'''" $text)) }}
{{- $known := $rules.settings }}
{{- range regexFindAll "(?m)^[ \\t]*[^#\\s].*$" $text -1 }}
{{- $name := regexFind "[^.=\\s]+" . }}
{{- if not (regexMatch "^\\s*[^=\\s]+\\s*=" .) }}
- broker.extraConfig has a line that begins with {{ $name }} and sets nothing: write NAME = VALUE
{{- else if not (has $name $known) }}
{{- $near := list }}
{{- range $known }}{{ if hasPrefix (trunc 5 $name) . }}{{ $near = append $near . }}{{ end }}{{ end }}
- broker.extraConfig has {{ $name }}, which RabbitMQ does not know and would not start with; {{ empty $near | ternary "https://www.rabbitmq.com/docs/configure has what there is" (join ", " $near | printf "there is %s") }}
{{- else if and (has $name $rules.wholeNumbers) (regexMatch "=\\s*[0-9.]+[A-Za-z]" .) }}
- broker.extraConfig has {{ trim . }}, which is a whole number: write it without a unit
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
