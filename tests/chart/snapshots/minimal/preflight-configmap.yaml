apiVersion: v1
kind: ConfigMap
metadata:
  name: release-name-rabbitmq-workers-preflight
  annotations:
    argocd.argoproj.io/hook-delete-policy: HookFailed
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '-3'
  labels:
    app.kubernetes.io/component: preflight
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
data:
  10-chart.conf: |
    log.console = true
    log.file = false
    auth_mechanisms.1 = PLAIN
    auth_mechanisms.2 = AMQPLAIN
    anonymous_login_user = none
    # Lets a client declare one of the chart's quorum queues as a plain, classic or non-durable queue.
    quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true
    # For Spring's samples and Celery before 5.7. Without it, a broker that has such a queue can't boot.
    deprecated_features.permit.transient_nonexcl_queues = true
    # For the anonymous queues of Spring Boot 3.
    deprecated_features.permit.queue_master_locator = true
    # Treat a channel's prefetch as each consumer's. Otherwise Celery before 5.7 can't consume a quorum queue.
    deprecated_features.permit.global_qos = false
    definitions.import_backend = local_filesystem
    definitions.local.path = /var/lib/rabbitmq/reconciler.json
  15-tls.conf: |
    listeners.tcp = none
    # Unlike management, metrics keep their plaintext listener by default.
    prometheus.tcp.listener = none
    listeners.ssl.default = 5671
    management.ssl.ip = $(ANY_ADDRESS)
    management.ssl.port = 15671
    prometheus.ssl.ip = $(ANY_ADDRESS)
    prometheus.ssl.port = 15691
    ssl_options.certfile = /run/secrets/rabbitmq-tls/tls.crt
    ssl_options.keyfile = /run/secrets/rabbitmq-tls/tls.key
    ssl_options.cacertfile = /run/secrets/rabbitmq-tls/ca.crt
    ssl_options.versions.1 = tlsv1.3
    ssl_options.versions.2 = tlsv1.2
    management.ssl.certfile = /run/secrets/rabbitmq-tls/tls.crt
    management.ssl.keyfile = /run/secrets/rabbitmq-tls/tls.key
    management.ssl.cacertfile = /run/secrets/rabbitmq-tls/ca.crt
    management.ssl.versions.1 = tlsv1.3
    management.ssl.versions.2 = tlsv1.2
    prometheus.ssl.certfile = /run/secrets/rabbitmq-tls/tls.crt
    prometheus.ssl.keyfile = /run/secrets/rabbitmq-tls/tls.key
    prometheus.ssl.cacertfile = /run/secrets/rabbitmq-tls/ca.crt
    prometheus.ssl.versions.1 = tlsv1.3
    prometheus.ssl.versions.2 = tlsv1.2
    ssl_options.verify = verify_none
    ssl_options.fail_if_no_peer_cert = false
  20-cluster.conf: |
    cluster_name = release-name-rabbitmq-workers
    cluster_formation.peer_discovery_backend = k8s
    cluster_formation.k8s.seed_node = $(SEED_NODE)
    # Seconds until a silent broker counts as down. Until then, a client may wait for that broker.
    net_ticktime = 15
  30-memory.conf: |
    vm_memory_high_watermark.absolute = 268435456
    # Leave enough disk space to write out the write-ahead log.
    disk_free_limit.absolute = 268435456
    # A broker reads its write-ahead log into memory when it starts. The default is 512 MiB.
    raft.wal_max_size_bytes = 67108864
  90-user.conf: ''
  advanced.config: |
    [].
  enabled_plugins: |
    [rabbitmq_management, rabbitmq_peer_discovery_k8s, rabbitmq_prometheus].
  preflight.sh: '<masked>'
