route:
  enabled: false
  http:
    enabled: false
    hostnames: []
    hostname: typo
store:
  enabled: false
  login:
    user: app
    usr: typo
profile:
  limits:
    pods: 3
    memory: 1Gi
    cpu: typo
