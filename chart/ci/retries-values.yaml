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
    queue: mails
  ledger:
    role: consumer
    queue: ledger
  clicks:
    role: consumer
    queue: clicks
  dead:
    role: consumer
    queue: test.dead
