# The smallest release: a consumer, and a broker without a volume or dead-letter queue.
queueDefaults:
  deadLetter:
    enabled: false
broker:
  auth:
    password: admin-password
    workerPassword: worker-password
    erlangCookie: erlang-cookie
  persistence:
    enabled: false
  memoryWatermark: 256Mi
  resources: {}
producer:
  enabled: false
tests:
  enabled: false
