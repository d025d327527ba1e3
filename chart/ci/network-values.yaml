# Network policies, and the management UI behind an Ingress.
broker:
  auth:
    existingSecret: broker-credentials
consumer:
  autoscaling:
    type: keda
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
