# Settings of rabbitmq.conf that this chart manages. All others go to broker.extraConfig.
fixed:
  default_user_tags.administrator: "true"
  listeners.tcp.default: "5672"
  management.tcp.port: "15672"
  prometheus.tcp.port: "15692"
renames:
  default_pass: broker.auth.password
  default_user: broker.auth.username
  management.path_prefix: broker.managementPath
  vm_memory_high_watermark.relative: {to: broker.memoryWatermark, form: watermark}
  vm_memory_high_watermark.absolute: {to: broker.memoryWatermark, form: watermark}
notes:
  cluster_formation cluster_partition_handling: tuned clustering; broker.replicas is all you need
  default_permissions default_user_tags default_vhost: set up the first user and virtual host; the definitions bring them
  definitions load_definitions management.load_definitions: imported definitions; convert an export, and set broker.definitions.existingSecret
  disk_free_limit.relative total_memory_available_override_value: scaled the alarms; broker.memoryWatermark sets both memory and disk limits
  listeners management.listener management.tcp.port prometheus.tcp.port: set ports; they are RabbitMQ's defaults here, plus broker.extraPorts
  log.dir log.file: chose a log file; brokers log to the container's output
  queue_master_locator: placed new queues; set queue_leader_locator in broker.extraConfig
  classic_queue.default_version vm_memory_high_watermark_paging_ratio: tuned classic queue storage; RabbitMQ 4 has only one kind
  ssl_options management.ssl prometheus.ssl: set up TLS; use broker.tls
