# RabbitMQ 3.13, which has neither delayed retries nor a default delivery limit.
broker:
  image:
    tag: 3.13.7-management
  auth:
    password: admin-password
    workerPassword: worker-password
    erlangCookie: erlang-cookie
producer:
  enabled: false
tests:
  enabled: false
queues:
  letters:
    deliveryLimit: -1
