{{- include "rabbitmq-workers.facts" . -}}
{{- if .Values.broker.enabled -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "broker") | nindent 2 }}
data:
  enabled_plugins: |
    {{- $required := list "rabbitmq_management" "rabbitmq_peer_discovery_k8s" "rabbitmq_prometheus" }}
    [{{ concat $required .Values.broker.plugins | uniq | join ", " }}].
  start.sh: |
    {{- .Subcharts.runtime.Files.Get "broker/start.sh" | trim | nindent 4 }}
  join.sh: |
    {{- .Subcharts.runtime.Files.Get "broker/join.sh" | trim | nindent 4 }}
  environment.sh: |
    {{- .Subcharts.runtime.Files.Get "broker/environment.sh" | trim | nindent 4 }}
  inetrc: |
    {inet6, true}.
  10-chart.conf: |
    log.console = true
    log.file = false
    {{- /* This setting came during 4.3, and a broker that doesn't know it can't start. */}}
    {{- if and .facts.version (semverCompare ">=4.3.6" .facts.version) }}
    # Log failed logins only. The reconciler logs in with each request.
    log.user.level = warning
    {{- end }}
    {{- with .Values.broker.tls }}
    {{- if or (not .enabled) .plainListeners }}
    listeners.tcp.default = 5672
    management.tcp.ip = $(ANY_ADDRESS)
    management.tcp.port = 15672
    prometheus.tcp.ip = $(ANY_ADDRESS)
    prometheus.tcp.port = 15692
    {{- end }}
    {{- end }}
    auth_mechanisms.1 = PLAIN
    auth_mechanisms.2 = AMQPLAIN
    anonymous_login_user = none
    # Lets a client declare one of the chart's quorum queues as a plain, classic or non-durable queue.
    quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true
    # For Spring's samples and Celery before 5.7. Without it, a broker that has such a queue can't boot.
    deprecated_features.permit.transient_nonexcl_queues = true
    # For the anonymous queues of Spring Boot 3.
    deprecated_features.permit.queue_master_locator = true
    {{- /* 4.3 denies this by default, and a new line would restart its brokers. */}}
    {{- if .facts.isBefore43 }}
    # Treat a channel's prefetch as each consumer's. Otherwise Celery before 5.7 can't consume a quorum queue.
    deprecated_features.permit.global_qos = false
    {{- end }}
    {{- with .Values.broker.managementPath }}
    management.path_prefix = {{ . }}
    {{- end }}
    definitions.import_backend = local_filesystem
    definitions.local.path = /var/lib/rabbitmq/reconciler.json

  {{- with .Values.broker.tls }}
  {{- if .enabled }}
  15-tls.conf: |
    {{- if not .plainListeners }}
    listeners.tcp = none
    # Unlike management, metrics keep their plaintext listener by default.
    prometheus.tcp.listener = none
    {{- end }}
    listeners.ssl.default = 5671
    management.ssl.ip = $(ANY_ADDRESS)
    management.ssl.port = 15671
    prometheus.ssl.ip = $(ANY_ADDRESS)
    prometheus.ssl.port = 15691
    {{- $versions := .versions }}
    {{- range $prefix := list "ssl_options" "management.ssl" "prometheus.ssl" }}
    {{ $prefix }}.certfile = /run/secrets/rabbitmq-tls/tls.crt
    {{ $prefix }}.keyfile = /run/secrets/rabbitmq-tls/tls.key
    {{- if $.facts.tls.keys.ca }}
    {{ $prefix }}.cacertfile = /run/secrets/rabbitmq-tls/ca.crt
    {{- end }}
    {{- range $i, $version := $versions }}
    {{ $prefix }}.versions.{{ add1 $i }} = {{ $version }}
    {{- end }}
    {{- end }}
    {{- /* Only AMQP requires client certificates: the kubelet and browsers have none. */}}
    ssl_options.verify = verify_{{ .verifyClients | ternary "peer" "none" }}
    ssl_options.fail_if_no_peer_cert = {{ .verifyClients }}

  {{- if .interNode }}
  inter_node_tls.config: |
    [
    {{- range $side := list "server" "client" }}
      {{ eq $side "server" | ternary "" "," }}{ {{- $side }}, [
        {cacertfile, "/run/secrets/rabbitmq-tls/ca.crt"},
        {certfile, "/run/secrets/rabbitmq-tls/tls.crt"},
        {keyfile, "/run/secrets/rabbitmq-tls/tls.key"},
        {versions, ['{{ join "', '" $versions }}']},
        {{- if eq $side "server" }}
        {fail_if_no_peer_cert, true},
        {{- else }}
        % Erlang only matches wildcards such as *.broker-nodes under the HTTPS rules.
        {customize_hostname_check, [{match_fun, public_key:pkix_verify_hostname_match_fun(https)}]},
        {{- end }}
        {verify, verify_peer}
      ]}
    {{- end }}
    ].
  # TLS for stream replication on IPv6. On IPv4, RabbitMQ derives it from inter_node_tls.config.
  # This format can't hold the function that matches wildcard names, so the client skips the host name check.
  streams_tls.config: |
    [{osiris, [
      {replication_transport, ssl}
    {{- range $side := list "server" "client" }}
      , {replication_{{ $side }}_ssl_options, [
        {cacertfile, "/run/secrets/rabbitmq-tls/ca.crt"},
        {certfile, "/run/secrets/rabbitmq-tls/tls.crt"},
        {keyfile, "/run/secrets/rabbitmq-tls/tls.key"},
        {versions, ['{{ join "', '" $versions }}']},
        {{ eq $side "server" | ternary "{fail_if_no_peer_cert, true}" "{server_name_indication, disable}" }},
        {verify, verify_peer}
      ]}
    {{- end }}
    ]}].
  {{- end }}
  {{- end }}
  {{- end }}
  20-cluster.conf: |
    cluster_name = {{ .facts.fullname }}
    cluster_formation.peer_discovery_backend = k8s
    cluster_formation.k8s.seed_node = $(SEED_NODE)
    # Seconds until a silent broker counts as down. Until then, a client may wait for that broker.
    net_ticktime = 15
  30-memory.conf: |
    {{- with .facts.memory }}
    vm_memory_high_watermark.absolute = {{ .watermark }}
    # Leave enough disk space to write out the write-ahead log.
    disk_free_limit.absolute = {{ .freeDisk }}
    {{- $logBytes := div .freeDisk 4 }}
    {{- with .limit }}
      {{- $logBytes = div . 8 | min $logBytes }}
    {{- end }}
    # A broker reads its write-ahead log into memory when it starts. The default is 512 MiB.
    {{- /*
    RabbitMQ 4.3 renamed this setting, and silently ignores the old name. The new name would keep an
    older broker from starting.
    */}}
    {{ if $.facts.isBefore43 }}raft{{ else }}quorum_queue{{ end }}.wal_max_size_bytes = {{ $logBytes }}
    {{- end }}

  {{- /* Always render both files. Otherwise, Helm 3 keeps the bad file of a failed upgrade in the next upgrade. */}}
  90-user.conf: |2
    {{- .Values.broker.extraConfig | trimSuffix "\n" | nindent 4 }}
  advanced.config: |2
    {{- .Values.broker.advancedConfig | default "[]." | trimSuffix "\n" | nindent 4 }}

  {{- /*
  These keys record this revision's settings. `.facts.brokerFiles` leaves them out, so that changing
  them restarts no broker.
  */}}
  replicas: {{ .facts.replicas | quote }}
  version: {{ quote .facts.version }}
  management-url: {{ (include "rabbitmq-workers.guard.env" . | fromYaml).MANAGEMENT_URL | quote }}
{{- end }}
