apiVersion: v1
kind: ConfigMap
metadata:
  name: release-name-rabbitmq-workers-broker
  labels:
    app.kubernetes.io/component: broker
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
    # Log failed logins only. The reconciler logs in with each request.
    log.user.level = warning
    listeners.tcp.default = 5672
    management.tcp.ip = $(ANY_ADDRESS)
    management.tcp.port = 15672
    prometheus.tcp.ip = $(ANY_ADDRESS)
    prometheus.tcp.port = 15692
    auth_mechanisms.1 = PLAIN
    auth_mechanisms.2 = AMQPLAIN
    anonymous_login_user = none
    # Lets a client declare one of the chart's quorum queues as a plain, classic or non-durable queue.
    quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true
    # For Spring's samples and Celery before 5.7. Without it, a broker that has such a queue can't boot.
    deprecated_features.permit.transient_nonexcl_queues = true
    # For the anonymous queues of Spring Boot 3.
    deprecated_features.permit.queue_master_locator = true
    definitions.import_backend = local_filesystem
    definitions.local.path = /var/lib/rabbitmq/reconciler.json
  20-cluster.conf: |
    cluster_name = release-name-rabbitmq-workers
    cluster_formation.peer_discovery_backend = k8s
    cluster_formation.k8s.seed_node = $(SEED_NODE)
    # Seconds until a silent broker counts as down. Until then, a client may wait for that broker.
    net_ticktime = 15
  30-memory.conf: |
    vm_memory_high_watermark.absolute = 644245094
    # Leave enough disk space to write out the write-ahead log.
    disk_free_limit.absolute = 644245094
    # A broker reads its write-ahead log into memory when it starts. The default is 512 MiB.
    quorum_queue.wal_max_size_bytes = 134217728
  90-user.conf: ''
  advanced.config: |
    [].
  enabled_plugins: |
    [rabbitmq_management, rabbitmq_peer_discovery_k8s, rabbitmq_prometheus].
  environment.sh: '<masked>'
  inetrc: |
    {inet6, true}.
  join.sh: '<masked>'
  management-url: http://release-name-rabbitmq-workers-broker.default.svc.cluster.local.:15672
  replicas: '1'
  start.sh: '<masked>'
  version: '4.3.9'
