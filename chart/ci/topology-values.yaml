# Every queue type, and application users with minimal permissions.
vhosts:
  - reports
queueDefaults:
  retry:
    minDelay: 1
    maxDelay: 1
queues:
  orders:
    maxLength: 1000000
    maxLengthBytes: 1536Mi
    deliveryLimit: 3
    retry:
      type: failed
      minDelay: 200
      maxDelay: 10000
    deadLetter:
      enabled: true
    arguments:
      x-quorum-initial-group-size: 3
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
    deliveryLimit: 3
    retry:
      minDelay: 500
      maxDelay: 1500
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
  retryQueue: pause
workers:
  thumbnails:
    role: consumer
    queues: [thumbnails]
