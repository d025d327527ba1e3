# A service that declares its queues on somebody else's broker.
broker:
  enabled: false
externalBroker:
  url: amqps://rabbitmq.platform.svc/shop%2Feu
  existingSecret: rabbitmq
  management:
    existingSecret: rabbitmq-management
  tls:
    existingSecret: rabbitmq
exchanges:
  orders: {type: topic}
queues:
  invoices:
    adopt: true
    bindings:
      orders: [order.placed]
workerDefaults:
  image: {registry: ghcr.io, repository: example/billing, tag: 1.2.3}
users:
  billing-app: {tags: []}
producer:
  enabled: false
consumer:
  queues: [invoices]
  user: billing-app
  autoscaling:
    type: keda
networkPolicy:
  enabled: true
  from:
    metrics:
      - namespaceSelector: {}
  externalBroker:
    to:
      - namespaceSelector:
          matchLabels:
            kubernetes.io/metadata.name: platform
monitoring:
  serviceMonitor:
    enabled: true
  podMonitor:
    enabled: true
  prometheusRule:
    enabled: true
