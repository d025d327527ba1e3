apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: orders-workers
  annotations:
    example.com/owner: watchers
  labels:
    app.kubernetes.io/component: workers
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
  podMetricsEndpoints:
    - interval: 1m
      metricRelabelings:
        - action: drop
          regex: 'erlang_.*'
          sourceLabels:
            - __name__
      port: metrics
      relabelings:
        - sourceLabels:
            - __meta_kubernetes_pod_label_app_kubernetes_io_component
          targetLabel: worker
        - sourceLabels:
            - __meta_kubernetes_pod_node_name
          targetLabel: node
      scrapeTimeout: 20s
  selector:
    matchExpressions:
      - key: app.kubernetes.io/component
        operator: In
        values:
          - producer
          - consumer
    matchLabels:
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: messaging
