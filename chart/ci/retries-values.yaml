# A consumer for each way of retrying and dead-lettering.
broker:
  auth:
    password: admin-password
    workerPassword: worker-password
    erlangCookie: erlang-cookie
producer:
  enabled: false
consumer:
  enabled: false
  serviceAccount:
    create: false
tests:
  enabled: false
queues:
  test: # only its dead letters are consumed
    deliveryLimit: 20
  mails: # shares a dead-letter queue
    type: classic
    deadLetter:
      queue: test.dead
  ledger: # retries wait in the worker, to keep the order
    arguments:
      x-single-active-consumer: true
      x-delivery-limit: 3
  clicks: # has its own backoff, and dead-letters to an exchange
    backoffSeconds: [1, 30]
    deadLetter:
      exchange: amq.topic
      routingKey: clicks.failed
workers:
  mails:
    role: consumer
    queues: [mails]
  ledger:
    role: consumer
    queues: [ledger]
  clicks:
    role: consumer
    queues: [clicks]
  dead:
    role: consumer
    queues: [test.dead]
