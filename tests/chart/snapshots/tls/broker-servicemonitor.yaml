apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: release-name-rabbitmq-workers-broker
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  endpoints:
    - interval: 30s
      path: /metrics
      port: metrics-tls
      scheme: https
      scrapeTimeout: 10s
      tlsConfig:
        ca:
          secret:
            name: release-name-rabbitmq-workers-broker-tls
            key: ca.crt
        serverName: rabbitmq.example.com
    - interval: 30s
      metricRelabelings:
        - action: keep
          regex: 'rabbitmq_(detailed|cluster)_.+'
          sourceLabels:
            - __name__
      params:
        family:
          - queue_coarse_metrics
          - queue_consumer_count
          - queue_delivery_metrics
      path: /metrics/detailed
      port: metrics-tls
      relabelings:
        - replacement: detailed
          targetLabel: endpoint
      scheme: https
      scrapeTimeout: 10s
      tlsConfig:
        ca:
          secret:
            name: release-name-rabbitmq-workers-broker-tls
            key: ca.crt
        serverName: rabbitmq.example.com
  selector:
    matchLabels:
      app.kubernetes.io/component: broker
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: rabbitmq-workers
