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
# Plugins in the official image. Any other may add exchange types and policy keys.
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
