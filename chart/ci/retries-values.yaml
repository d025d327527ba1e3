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
    retry:
      type: failed
    deadLetter:
      enabled: true
  mails: # retries wait in mails.retry
    type: classic
    deadLetter:
      queue: test.dead
  ledger: # retries wait in the worker, to keep the order
    arguments:
      x-single-active-consumer: true
      x-delivery-limit: 3
  clicks: # retries don't wait
    retry:
      type: disabled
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
