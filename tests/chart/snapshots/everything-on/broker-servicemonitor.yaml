apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: orders-broker
  annotations:
    example.com/owner: watchers
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    prometheus: main
    team: orders
  namespace: default
spec:
  endpoints:
    - interval: 1m
      metricRelabelings:
        - action: drop
          regex: 'erlang_.*'
          sourceLabels:
            - __name__
      path: /metrics
      port: metrics
      relabelings:
        - replacement: orders-broker
          targetLabel: service
        - replacement: orders-broker
          targetLabel: job
        - sourceLabels:
            - __meta_kubernetes_pod_node_name
          targetLabel: node
      scrapeTimeout: 20s
    - interval: 1m
      metricRelabelings:
        - action: keep
          regex: 'rabbitmq_(detailed|cluster)_.+'
          sourceLabels:
            - __name__
        - action: drop
          regex: 'erlang_.*'
          sourceLabels:
            - __name__
      params:
        family:
          - queue_coarse_metrics
          - queue_consumer_count
          - connection_churn_metrics
        vhost:
          - /
      path: /metrics/detailed
      port: metrics
      relabelings:
        - replacement: orders-broker
          targetLabel: service
        - replacement: orders-broker
          targetLabel: job
        - replacement: detailed
          targetLabel: endpoint
        - sourceLabels:
            - __meta_kubernetes_pod_node_name
          targetLabel: node
      scrapeTimeout: 20s
  selector:
    matchLabels:
      app.kubernetes.io/component: broker
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: messaging
