# Broker and worker certificates from a private CA, in existing Secrets.
broker:
  replicas: 3
  auth:
    existingSecret: broker-credentials
  tls:
    enabled: true
    source: existingSecret
    existingSecret: brokers-certificate
    existingClientSecret: workers-certificate
    secretKeys:
      certificate: cert.pem
      key: key.pem
      ca: authority.pem
    verifyClients: true
