# No secrets in the values: uses existing Secrets, volumes and accounts.
broker:
  auth:
    existingSecret: broker-credentials
    secretKeys:
      username: admin-username
      password: admin-password
      workerUsername: username
      workerPassword: password
      scalerUsername: keda-username
      scalerPassword: keda-password
      erlangCookie: cookie
  persistence:
    existingClaim: rabbitmq
  serviceAccount:
    create: false
producer:
  existingSecret: producer-environment
  source: orders:read
  resume:
    type: volume
    existingClaim: producer
consumer:
  autoscaling:
    type: keda
  existingSecret: consumer-environment
  serviceAccount:
    create: false
    name: asks-the-api
    automount: true
