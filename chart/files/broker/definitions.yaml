# What RabbitMQ 4.3 accepts on import. One invalid definition aborts the import of its file.
# A format is a type (text, number, integer, boolean, age), a list of choices, or a range.
policies:
  alternate-exchange: text
  consumer-disconnected-timeout: number
  consumer-timeout: number
  dead-letter-exchange: text
  dead-letter-routing-key: text
  dead-letter-strategy: [at-most-once, at-least-once]
  delayed-retry-max: {least: 1}
  delayed-retry-min: {least: 1}
  delayed-retry-type: [disabled, all, failed, returned]
  delivery-limit: integer
  expires: {least: 1}
  initial-cluster-size: number
  max-age: age
  max-in-memory-bytes: number
  max-in-memory-length: number
  max-length: number
  max-length-bytes: number
  message-ttl: number
  overflow: [drop-head, reject-publish, reject-publish-dlx]
  queue-leader-locator: [client-local, balanced]
  queue-mode: [default, lazy]
  queue-version: {least: 1, most: 2}
  stream-filter-size-bytes: {least: 16, most: 255}
  stream-max-segment-size-bytes: {most: 3000000000}
  target-group-size: {least: 1}
# Policy keys from plugins, by a substring of the plugin name.
pluginPolicies:
  federation:
    federation-upstream: text
    federation-upstream-pattern: text
    federation-upstream-set: text
  sharding:
    routing-key: text
    shards-per-node: number
arguments:
  classic:
    x-dead-letter-exchange: text
    x-dead-letter-routing-key: text
    x-expires: {least: 1, most: 315360000000}
    x-max-length: number
    x-max-length-bytes: number
    x-max-priority: {most: 255}
    x-message-ttl: {most: 315360000000}
    x-overflow: [drop-head, reject-publish, reject-publish-dlx]
    x-queue-leader-locator: [client-local, balanced]
    x-queue-mode: [default, lazy]
    x-queue-version: {least: 2, most: 2}
    x-single-active-consumer: boolean
  quorum:
    x-consumer-disconnected-timeout: number
    x-consumer-timeout: number
    x-dead-letter-exchange: text
    x-dead-letter-routing-key: text
    x-dead-letter-strategy: [at-most-once, at-least-once]
    x-delayed-retry-max: number
    x-delayed-retry-min: number
    x-delayed-retry-type: [disabled, all, failed, returned]
    x-delivery-limit: integer
    x-expires: {least: 1, most: 315360000000}
    x-max-in-memory-bytes: number
    x-max-in-memory-length: number
    x-max-length: number
    x-max-length-bytes: number
    x-message-ttl: {most: 315360000000}
    x-overflow: [drop-head, reject-publish]
    x-queue-leader-locator: [client-local, balanced]
    x-quorum-initial-group-size: {least: 1}
    x-single-active-consumer: boolean
  stream:
    x-initial-cluster-size: {least: 1}
    x-max-age: age
    x-max-length-bytes: number
    x-queue-leader-locator: [client-local, balanced]
    x-stream-filter-size-bytes: number
    x-stream-max-segment-size-bytes: number
# Exchange types and the plugins that provide them.
exchanges:
  x-consistent-hash: rabbitmq_consistent_hash_exchange
  x-delayed-message: rabbitmq_delayed_message_exchange
  x-jms-topic: rabbitmq_jms_topic_exchange
  x-random: rabbitmq_random_exchange
  x-recent-history: rabbitmq_recent_history_exchange
# Exchange types that need no plugin.
builtIn: [x-local-random, x-modulus-hash]
# Plugins in the official image.
plugins:
  - rabbitmq_amqp1_0
  - rabbitmq_auth_backend_cache
  - rabbitmq_auth_backend_http
  - rabbitmq_auth_backend_internal_loopback
  - rabbitmq_auth_backend_ldap
  - rabbitmq_auth_backend_oauth2
  - rabbitmq_auth_mechanism_ssl
  - rabbitmq_consistent_hash_exchange
  - rabbitmq_event_exchange
  - rabbitmq_exchange_federation
  - rabbitmq_federation
  - rabbitmq_federation_management
  - rabbitmq_federation_prometheus
  - rabbitmq_jms_topic_exchange
  - rabbitmq_management
  - rabbitmq_management_agent
  - rabbitmq_mqtt
  - rabbitmq_peer_discovery_aws
  - rabbitmq_peer_discovery_common
  - rabbitmq_peer_discovery_consul
  - rabbitmq_peer_discovery_etcd
  - rabbitmq_peer_discovery_k8s
  - rabbitmq_prometheus
  - rabbitmq_queue_federation
  - rabbitmq_random_exchange
  - rabbitmq_recent_history_exchange
  - rabbitmq_sharding
  - rabbitmq_shovel
  - rabbitmq_shovel_management
  - rabbitmq_shovel_prometheus
  - rabbitmq_stomp
  - rabbitmq_stream
  - rabbitmq_stream_management
  - rabbitmq_top
  - rabbitmq_tracing
  - rabbitmq_trust_store
  - rabbitmq_web_mqtt
  - rabbitmq_web_mqtt_examples
  - rabbitmq_web_stomp
  - rabbitmq_web_stomp_examples
# Valid prefixes of rabbitmq.conf keys. Any other key stops the broker from starting.
settings:
  - amqp10_client
  - amqp_client
  - anonymous_login_pass
  - anonymous_login_user
  - auth_backends
  - auth_cache
  - auth_http
  - auth_ldap
  - auth_mechanisms
  - auth_oauth2
  - background_gc_enabled
  - background_gc_target_interval
  - channel_interceptor
  - channel_max
  - channel_max_per_node
  - channel_tx_message_max
  - classic_queue
  - cluster_exchange_limit
  - cluster_formation
  - cluster_keepalive_interval
  - cluster_name
  - cluster_partition_handling
  - cluster_queue_limit
  - cluster_tags
  - collect_statistics
  - collect_statistics_interval
  - connection_max
  - consumer_disconnected_timeout
  - consumer_max_per_channel
  - consumer_timeout
  - credential_validator
  - credentials_obfuscation
  - default_limits
  - default_pass
  - default_permissions
  - default_policies
  - default_queue_type
  - default_user
  - default_user_tags
  - default_users
  - default_vhost
  - default_worker_pool_size
  - definitions
  - delegate_count
  - deprecated_features
  - disk_free_limit
  - distribution
  - erlang
  - event_exchange
  - exchange_types
  - federation
  - frame_max
  - handshake_timeout
  - heartbeat
  - hipe_compile
  - http_dispatch
  - initial_frame_max
  - link_max_per_session
  - listeners
  - load_definitions
  - log
  - loopback_users
  - management
  - management_agent
  - max_channels_per_connection
  - max_connections
  - max_message_size
  - memory_monitor_interval
  - message_interceptors
  - message_store_shutdown_timeout
  - metadata_store
  - mirroring_sync_batch_size
  - mirroring_sync_max_throughput
  - mnesia_table_loading_retry_limit
  - mnesia_table_loading_retry_timeout
  - motd_file
  - mqtt
  - net_ticktime
  - node_tags
  - num_acceptors
  - password_hashing_module
  - prevent_startup_if_node_was_reset
  - product
  - prometheus
  - proxy_protocol
  - queue_index_embed_msgs_below
  - queue_leader_locator
  - queue_master_locator
  - queue_types
  - quorum_queue
  - raft
  - ranch_connection_max
  - reverse_dns_lookups
  - runtime_parameters
  - session_max_per_connection
  - shovel
  - socket_writer
  - ssl_allow_poodle_attack
  - ssl_cert_login_from
  - ssl_cert_login_san_index
  - ssl_cert_login_san_type
  - ssl_handshake_timeout
  - ssl_options
  - stomp
  - stream
  - sysmon_handler
  - tcp_listen_options
  - total_memory_available_override_value
  - tracing
  - trust_store
  - vhost_max
  - vhost_restart_strategy
  - vm_memory_calculation_strategy
  - vm_memory_high_watermark
  - vm_memory_high_watermark_paging_ratio
  - web_mqtt
  - web_stomp
# Settings that take a whole number without a unit.
wholeNumbers:
  - background_gc_target_interval
  - channel_max
  - channel_max_per_node
  - channel_tx_message_max
  - cluster_exchange_limit
  - cluster_keepalive_interval
  - cluster_queue_limit
  - collect_statistics_interval
  - connection_max
  - consumer_disconnected_timeout
  - consumer_max_per_channel
  - consumer_timeout
  - default_worker_pool_size
  - delegate_count
  - handshake_timeout
  - heartbeat
  - link_max_per_session
  - max_channels_per_connection
  - max_connections
  - max_message_size
  - memory_monitor_interval
  - message_store_shutdown_timeout
  - mnesia_table_loading_retry_limit
  - mnesia_table_loading_retry_timeout
  - net_ticktime
  - ranch_connection_max
  - session_max_per_connection
  - ssl_cert_login_san_index
  - ssl_handshake_timeout
  - vhost_max
