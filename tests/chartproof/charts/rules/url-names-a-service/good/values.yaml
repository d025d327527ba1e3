externalBroker:
  url: amqp://user:hidden@outside:5672/
