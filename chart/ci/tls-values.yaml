# Three brokers on three nodes, with mutual TLS from cert-manager and all monitoring.
broker:
  replicas: 3
  auth:
    password: admin-password
    workerPassword: worker-password
    erlangCookie: erlang-cookie
  tls:
    enabled: true
    source: certManager
    certManager:
      issuerRef:
        name: messaging
        kind: ClusterIssuer
      duration: 720h
      renewBefore: 240h
    extraNames:
      - rabbitmq.example.com
      - 10.0.0.1
    serverName: rabbitmq.example.com
    verifyClients: true
    versions:
      - tlsv1.3
  podAntiAffinity:
    preset: hard
producer:
  enabled: false
consumer:
  image: {repository: example/orders, tag: 1.2.3}
monitoring:
  serviceMonitor:
    enabled: true
  podMonitor:
    enabled: true
  prometheusRule:
    enabled: true
  dashboards:
    enabled: true
