# Only the workers and their queues, on an external RabbitMQ: see docs/guides/chart/shared-broker.md.
broker:
  enabled: false
externalBroker:
  # Its key MQ_URL holds the workers' URL, such as amqps://user:password@host:5671/vhost.
  existingSecret: rabbitmq
  management:
    # Its keys management_url, username and password hold a policymaker's credentials.
    existingSecret: rabbitmq-management
