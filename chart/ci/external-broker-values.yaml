# Only the workers, with an external cluster on an older RabbitMQ.
broker:
  enabled: false
externalBroker:
  url: amqps://worker:p%40ss%2Fword@rabbitmq-0.example.com,rabbitmq-1.example.com:5672/orders
  tls:
    existingSecret: rabbitmq-authority
    secretKeys:
      certificate: tls.crt
      key: tls.key
    serverName: broker.internal
queueDefaults:
  deliveryLimit: 5
queues:
  mails:
    concurrency: 4
tests:
  queue: orders.new.helm-test
producer:
  queue: orders.new
workerDefaults:
  image:
    registry: ghcr.io
    repository: example/orders
    tag: 1.2.3
consumer:
  queues: [orders.new]
  retries: 3
  backoffSeconds: [0.5, 60]
  maxMessagesPerProcess: 1000
  autoscaling:
    type: hpa
  podDisruptionBudget:
    enabled: true
workers:
  mails:
    role: consumer
    queues: [mails]
    retries: 3
    autoscaling:
      type: keda
      keda:
        authentication: rabbitmq-management
        managementUrl: https://broker.internal:15671/orders
networkPolicy:
  enabled: true
