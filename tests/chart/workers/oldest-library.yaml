# What the library of 0.7.0 accepts from the chart. Never add to this file: users' images have that library.
commands:
  produce: []
  run: []
  tick: [--job, --schedule, --time-zone]
  wait: []
variables:
  - MQ_APP_ID
  - MQ_AUDIT
  - MQ_CH
  - MQ_CONFIRM_TIMEOUT
  - MQ_CONNECT_TIMEOUT
  - MQ_COUNT
  - MQ_HANDLER
  - MQ_HEALTH_HOST
  - MQ_HEALTH_PORT
  - MQ_HEARTBEAT
  - MQ_IDLE_EXIT
  - MQ_LOG_FORMAT
  - MQ_LOG_LEVEL
  - MQ_MAX_BODY
  - MQ_MAX_UNCONFIRMED
  - MQ_PASSWORD
  - MQ_PREFETCH_BYTES
  - MQ_QUEUE
  - MQ_QUEUES
  - MQ_RATE
  - MQ_RECONNECT_WAIT
  - MQ_REFUSAL_GRACE
  - MQ_SECRETS_DIR
  - MQ_SHUTDOWN_TIMEOUT
  - MQ_SOURCE
  - MQ_TLS_CA
  - MQ_TLS_CERT
  - MQ_TLS_KEY
  - MQ_TLS_SERVER_NAME
  - MQ_TRACE
  - MQ_URL
  - MQ_USERNAME
queueOptions: # as variables, and inside MQ_QUEUES
  - MQ_BACKOFF
  - MQ_BATCH
  - MQ_BATCH_WAIT
  - MQ_CONCURRENCY
  - MQ_DEAD_LETTER_EXCHANGE
  - MQ_DEAD_LETTER_ROUTING_KEY
  - MQ_DEAD_LETTERS
  - MQ_INSPECT_QUEUE
  - MQ_MAX_MESSAGES_PER_PROCESS
  - MQ_POOL
  - MQ_PREFETCH
  - MQ_RETRIES
  - MQ_SINGLE_ACTIVE_CONSUMER
  - MQ_TIMEOUT
