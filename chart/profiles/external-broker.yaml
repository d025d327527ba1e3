# Only the workers, with an external RabbitMQ. The Secret's MQ_URL key holds the URL, such as
# amqps://user:password@host:5671/vhost. The queues must already exist.
broker:
  enabled: false
externalBroker:
  existingSecret: rabbitmq
