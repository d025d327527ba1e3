# A strict cluster: it provides the Secrets, volumes, accounts and user ids, and restricts the network.
reconciler:
  image:
    tag: 3.15-slim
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
  tls: # a publicly trusted certificate, and open plaintext ports
    enabled: true
    source: existingSecret
    existingSecret: rabbitmq-example-com
    secretKeys:
      ca: ""
    plainListeners: true
    interNode: false
  service:
    type: LoadBalancer
    externalTrafficPolicy: Local
global:
  compatibility:
    openshift:
      adaptSecurityContext: force
producer:
  existingSecret: producer-environment
  source: orders:read
consumer:
  autoscaling:
    type: keda
  existingSecret: consumer-environment
  serviceAccount:
    create: false
    name: asks-the-api
    automount: true
networkPolicy:
  enabled: true
  from:
    management:
      - namespaceSelector:
          matchLabels:
            kubernetes.io/metadata.name: ingress-nginx
      - namespaceSelector:
          matchLabels:
            kubernetes.io/metadata.name: keda
  egress:
    workers:
      - ports: # the package index
          - port: 443
ingress:
  enabled: true
  hosts:
    - rabbitmq.example.com
