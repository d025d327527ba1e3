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
queue:
  name: orders.new
  deliveryLimit: 5
workerDefaults:
  image:
    registry: ghcr.io
    repository: example/orders
    tag: 1.2.3
consumer:
  retryQueue: orders.new.retry
  autoscaling:
    type: hpa
  podDisruptionBudget:
    enabled: true
workers:
  mails:
    role: consumer
    queue: mails
    retryQueue: mails.retry
    autoscaling:
      type: keda
      keda:
        authentication: rabbitmq-management
        managementUrl: https://broker.internal:15671/orders
networkPolicy:
  enabled: true
