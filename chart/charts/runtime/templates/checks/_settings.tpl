{{/*
The settings of rabbitmq.conf that conflict with the chart, as a YAML map from a setting's pattern to
the advice in the error. If only some values of a setting are harmful, its pattern matches only those
values.
Usage: root
*/}}
{{- define "rabbitmq-workers.conflictingSettings" -}}
'management\.path_prefix':
  Set broker.managementPath instead
'(listeners\.(tcp|ssl)(|\.default|\.[^=\s]+\s*=\s*(\S*:)?567[12])|(management|prometheus)\.(tcp|ssl)\.port|management\.listener\.[a-z.]+)':
  The ports are fixed, so remove the line. broker.extraPorts adds a port, and broker.tls.enabled
  closes the plaintext ports of AMQP, management and metrics
'(management|prometheus)\.(tcp|ssl)\.ip\s*=\s*(127\.|::1|localhost)\S*':
  Probes and Prometheus connect from outside the pod. Remove the line, and restrict access with
  networkPolicy instead
'prometheus\.path':
  Remove the line, because the ServiceMonitor scrapes /metrics
'vm_memory_high_watermark(|\.relative|\.absolute)':
  Set broker.memoryWatermark instead, which is checked against the memory limit
'disk_free_limit(|\.relative)':
  The chart's absolute limit takes precedence. Use disk_free_limit.absolute instead
'(management\.)?(load_definitions|definitions\.[a-z_.]+)':
  Set broker.definitions instead
'cluster_formation\.(peer_discovery_backend|k8s\.seed_node)':
  Set broker.replicas instead to form a cluster
'management\.disable_basic_auth\s*=\s*true':
  Remove the line, because the reconciler and KEDA need basic auth
'[\w.]+file\s*=\s*/opt/bitnami\S*':
  "Use the files of broker.tls instead: tls.crt, tls.key and ca.crt in /run/secrets/rabbitmq-tls"
default_user:
  Set broker.auth.username instead
default_pass:
  Set broker.auth.password or broker.auth.existingSecret instead
default_vhost:
  List the name in vhosts instead, and set workerDefaults.vhost to it

{{- if .Values.broker.tls.enabled }}
'ssl_options\.verify\s*=\s*verify_none':
  Remove the line. The broker asks clients for a certificate only if broker.tls.verifyClients is true
'ssl_options\.fail_if_no_peer_cert\s*=\s*true':
  Set broker.tls.verifyClients instead, which also gives the workers a certificate
{{- end }}

{{- $hasDirectWorker := false }}
{{- range .facts.workers }}
  {{- $hasDirectWorker = or $hasDirectWorker .usesOwnBroker }}
{{- end }}
{{- if $hasDirectWorker }}
'proxy_protocol\s*=\s*true':
  The workers connect directly, so give each worker an existingSecret with the proxy's URL
{{- end }}
{{- end -}}

{{/* Reports RabbitMQ settings that would break the chart's probes, Services, workers or users. */}}
{{- define "rabbitmq-workers.checks.extraConfig" -}}
  {{- with .Values.broker.extraConfig }}
    {{- range $key, $hint := include "rabbitmq-workers.conflictingSettings" $ | fromYaml }}
      {{- range regexFindAll (printf `(?m)^\s*%s\s*(=|#|$)` $key) $.Values.broker.extraConfig -1 }}
        - broker.extraConfig has {{ trimAll "=# \t\r\n" . }}, which conflicts with the chart.
          {{ $hint }}
      {{- end }}
    {{- end }}

    {{- $backends := regexFindAll `(?m)^\s*(auth_backends\.|auth_cache\.cached_backend).*` . -1 | join " " }}
    {{- if and (contains "auth_backends" $backends) (not (contains "internal" $backends)) }}
      - broker.extraConfig has auth_backends without internal, which the administrator and the
        workers need. Add a line with the next free number, such as `auth_backends.2 = internal`
    {{- end }}

    {{- /*
    Refuse passwords in plain text, because extraConfig goes into a ConfigMap. `$(NAME)` variables
    and `encrypted:` values are allowed.
    */}}
    {{- $secretSetting := `[\w.-]*(password|passphrase|secret|secret_key|acl_token|\.default_pass)` }}
    {{- $plainLines := regexReplaceAll `(?m)^[^=\n]*=\s*(\$\(|encrypted:).*` . "" }}
    {{- with regexFind (printf `(?m)^\s*%s\s*=\s*\S` $secretSetting) $plainLines }}
      - broker.extraConfig has {{ splitList "=" . | first | trim }} in plain text, visible to anyone
        who can read ConfigMaps: use `$(NAME)` as the value, and set broker.env.NAME to a
        `secretKeyRef` with the Secret's `name` and `key`
    {{- end }}

    {{- /* The preflight's pod has no variables, so check here. A lower-case name refers to another setting. */}}
    {{- if and $.Values.broker.preflight.enabled (not $.Values.broker.envFrom) }}
      {{- $chartEnv := include "rabbitmq-workers.broker.env" $ | fromYaml }}
      {{- $defined := keys $chartEnv $.Values.broker.env }}
      {{- $inEveryPod := `^\$\((ANY_ADDRESS|SEED_NODE|HOME|HOSTNAME|PATH|KUBERNETES_(SERVICE_|PORT)\w*)\)` }}
      {{- range regexFindAll `\$\([A-Z_][A-Z0-9_]*\)` (regexReplaceAll `#.*` . "") -1 }}
        {{- if not (or (has (trimAll "$()" .) $defined) (regexMatch $inEveryPod .)) }}
          - broker.extraConfig has {{ . }}, but broker.env has no such variable, so a broker couldn't
            start. Correct the name, or set broker.env.{{ trimAll "$()" . }}. If your image or a webhook
            supplies the variable, set broker.preflight.enabled to false
        {{- end }}
      {{- end }}
    {{- end }}

    {{- /* The chart sets auth_mechanisms.1 to PLAIN, and the same key would override it. */}}
    {{- $replacesPlain := regexMatch `(?m)^\s*auth_mechanisms\.1\s*=` . }}
    {{- $listsPlain := regexMatch `(?m)^\s*auth_mechanisms\.\w+\s*=\s*PLAIN\b` . }}
    {{- if and $replacesPlain (not $listsPlain) }}
      - broker.extraConfig has auth_mechanisms.1 without PLAIN, which the workers need: use a free
        number, such as `auth_mechanisms.3 = EXTERNAL`
    {{- end }}

    {{- $isReadOnly := ($.Values.broker.securityContext).readOnlyRootFilesystem }}
    {{- $mayHaveLogFolder := or $.Values.broker.extraVolumeMounts (regexMatch `(?m)^\s*log\.dir\s*=` .) }}
    {{- if and $isReadOnly (not $mayHaveLogFolder) }}
      {{- with regexFind `(?m)^\s*log\.file\s*=\s*([^f\s]|f[^a])\S*` . }}
        - broker.extraConfig has {{ trim . }}, but the broker's file system is read-only: remove it
          and read the pod's log, or add a log volume with broker.extraVolumeMounts
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Reports settings in advanced.config that conflict with the chart, or that hold a password. */}}
{{- define "rabbitmq-workers.checks.advancedConfig" -}}
  {{- with .Values.broker.advancedConfig }}
    {{- with regexFind `\b(path_prefix|tcp_listeners|ssl_listeners|load_definitions)\b` . }}
      {{- $replacements := dict "path_prefix" "broker.managementPath" "load_definitions" "broker.definitions" }}
      - broker.advancedConfig has {{ . }}, which conflicts with the chart: use
        {{ get $replacements . | default "broker.tls and broker.extraPorts" }}
    {{- end }}

    {{- $terms := regexReplaceAll `(?m)^\s*%.*` . "" }}
    {{- range list "dn_lookup_bind" "other_bind" }}
      {{- if regexMatch (print . `\s*,\s*\{\s*<*"[^"]*">*\s*,\s*<*"`) $terms }}
        - broker.advancedConfig has the password of {{ . }}, visible to anyone who can read
          ConfigMaps: move it to broker.extraConfig, as `auth_ldap.{{ . }}.user_dn = ...` and
          `auth_ldap.{{ . }}.password = $(NAME)`, and set broker.env.NAME to a `secretKeyRef`
      {{- end }}
    {{- end }}

    {{- if regexMatch `"amqps?://[^:@/"]*:[^@/"]+@` $terms }}
      - broker.advancedConfig has a URI with a password, visible to anyone who can read ConfigMaps:
        define a dynamic shovel instead, under `parameters` in the definitions of
        broker.definitions.existingSecret
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Reports variables in broker.env that conflict with the chart. */}}
{{- define "rabbitmq-workers.checks.brokerEnv" -}}
  {{- $env := .Values.broker.env }}
  {{- $node := get $env "RABBITMQ_NODENAME" | toString }}
  {{- if and $node (gt $.facts.replicas 1) (not (contains "$(POD_NAME)" $node)) }}
    - broker.env.RABBITMQ_NODENAME is set, but broker.replicas is {{ $.facts.replicas }}: each
      broker needs a unique name. Remove the variable
  {{- else if and (not $node) (eq (get $env "RABBITMQ_USE_LONGNAME" | toString) "false") }}
    - broker.env.RABBITMQ_USE_LONGNAME is false, but the chart uses long node names: remove it, or
      set broker.env.RABBITMQ_NODENAME too
  {{- end }}

  {{- $hints := dict
        "HOME" "Remove it, because the start script writes its files there"
        "RABBITMQ_ADVANCED_CONFIG_FILE" "Set broker.advancedConfig instead"
        "RABBITMQ_CONFIG_FILE" "Set broker.extraConfig instead"
        "RABBITMQ_CONFIG_FILES" "Set broker.extraConfig instead"
        "RABBITMQ_CONF_ENV_FILE" "Put that file's variables in broker.env instead"
        "RABBITMQ_DEFAULT_PASS" "Set broker.auth.password or broker.auth.existingSecret instead"
        "RABBITMQ_DEFAULT_USER" "Set broker.auth.username instead"
        "RABBITMQ_DEFAULT_VHOST" "List the name in vhosts instead, and set workerDefaults.vhost to it"
        "RABBITMQ_DIST_PORT" "Remove it, because the ports are fixed"
        "RABBITMQ_ENABLED_PLUGINS_FILE" "Set broker.plugins instead"
        "RABBITMQ_ERLANG_COOKIE" "Set broker.auth.erlangCookie or broker.auth.existingSecret instead"
        "RABBITMQ_LOAD_DEFINITIONS" "Set broker.definitions instead"
        "RABBITMQ_MNESIA_BASE" "Configure storage with broker.persistence instead"
        "RABBITMQ_MNESIA_DIR" "Configure storage with broker.persistence instead"
        "RABBITMQ_NODE_PORT" "Remove it, because the ports are fixed" }}
  {{- range $name, $hint := $hints }}
    {{- if hasKey $env $name }}
      - broker.env.{{ $name }} is set, which conflicts with the chart. {{ $hint }}
    {{- end }}
  {{- end }}

  {{- range $name := list "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS" "RABBITMQ_CTL_ERL_ARGS" }}
    {{- if contains "-proto_dist" (get $env $name | toString) }}
      - broker.env.{{ $name }} has -proto_dist. Remove that flag, because the chart derives it from
        the pod's IP family and broker.tls.interNode
    {{- end }}
  {{- end }}
{{- end -}}
