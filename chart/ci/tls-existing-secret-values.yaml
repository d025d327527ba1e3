# A publicly trusted certificate that doesn't cover the Service names. Plaintext ports stay open.
broker:
  auth:
    existingSecret: broker-credentials
  tls:
    enabled: true
    source: existingSecret
    existingSecret: rabbitmq-example-com
    secretKeys:
      ca: ""
    serverName: rabbitmq.example.com
    plainListeners: true
    interNode: false
  service:
    type: LoadBalancer
    externalTrafficPolicy: Local
tests:
  enabled: false
producer:
  enabled: false
