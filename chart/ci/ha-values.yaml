# Three brokers, which tolerate one failure, and replicated workers.
broker:
  replicas: 3
  auth:
    password: admin-password
    workerPassword: worker-password
    erlangCookie: erlang-cookie
  resources:
    requests:
      cpu: 250m
      memory: 1536Mi
    limits:
      memory: 1536Mi
producer:
  replicas: 2
consumer:
  replicas: 3
