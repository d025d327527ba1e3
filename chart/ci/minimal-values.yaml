# The smallest release: a consumer, and an old broker without a volume or dead-letter queue.
queueDefaults:
  deadLetter:
    enabled: false
broker:
  image:
    tag: 4.1.3-management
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
