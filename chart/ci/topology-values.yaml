# Every queue type, and application users with minimal permissions.
vhosts:
  - reports
queues:
  orders:
    maxLength: 1000000
    maxLengthBytes: 1536Mi
    deliveryLimit: 3
    arguments:
      x-quorum-initial-group-size: 3
      x-delayed-retry-type: failed
      x-delayed-retry-min: 200
      x-delayed-retry-max: 10000
    bindings:
      events: [order.*]
  mails:
    type: classic
    messageTtlSeconds: 3600
    overflow: reject-publish-dlx
    deadLetter:
      exchange: returns
      routingKey: mails
  thumbnails:
    type: classic
    retries: 3
    backoffSeconds: [0.5, 30]
    consumerTimeoutSeconds: 7200
  clicks:
    type: stream
    maxAgeSeconds: 604800
    maxLengthBytes: 20000000000
    bindings:
      amq.headers:
        - arguments: {x-match: any, kind: click}
  weekly:
    vhost: reports
  letters:
    deliveryLimit: -1
    deadLetter:
      enabled: false
    bindings:
      returns: [mails]
  pause:
    messageTtlSeconds: 1
    deadLetter:
      queue: test
exchanges:
  returns:
    bindings:
      events: ["#"]
  events:
    type: topic
    arguments:
      alternate-exchange: returns
policies:
  returns:
    pattern: ^returns\.
    applyTo: queues
    priority: 10
    definition:
      max-length: 100
users:
  shop:
    password: shop-password
    permissions:
      /:
        write: ^events$
  billing:
    existingSecret: billing-rabbitmq
    secretKeys:
      username: login
    permissions:
      /:
        read: ^orders$
      reports:
        configure: ^weekly
        write: .*
        read: .*
  prometheus:
    username: prometheus@example.com
    password: prometheus-password
    tags:
      - monitoring
broker:
  auth:
    password: admin-password
    workerPassword: worker-password
    erlangCookie: erlang-cookie
consumer:
  retries: 3
workers:
  thumbnails:
    role: consumer
    queues: [thumbnails]
