# All monitoring with its defaults, on TLS-only brokers.
broker:
  replicas: 3
  auth:
    existingSecret: broker-credentials
  tls:
    enabled: true
    source: certManager
    certManager:
      issuerRef:
        name: private
workers:
  mails:
    role: consumer
    queues: [mails]
monitoring:
  serviceMonitor:
    enabled: true
  podMonitor:
    enabled: true
  prometheusRule:
    enabled: true
  dashboards:
    enabled: true
tests:
  enabled: false
