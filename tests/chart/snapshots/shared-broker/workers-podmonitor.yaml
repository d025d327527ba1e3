apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: release-name-rabbitmq-workers-workers
  labels:
    app.kubernetes.io/component: workers
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  podMetricsEndpoints:
    - interval: 30s
      port: metrics
      relabelings:
        - sourceLabels:
            - __meta_kubernetes_pod_label_app_kubernetes_io_component
          targetLabel: worker
      scrapeTimeout: 10s
  selector:
    matchExpressions:
      - key: app.kubernetes.io/component
        operator: In
        values:
          - consumer
    matchLabels:
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: rabbitmq-workers
