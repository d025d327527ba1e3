apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: orders-reconciler
  annotations:
    example.com/owner: watchers
  labels:
    app.kubernetes.io/component: reconciler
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
      port: metrics
      relabelings:
        - sourceLabels:
            - __meta_kubernetes_pod_node_name
          targetLabel: node
      scrapeTimeout: 20s
  selector:
    matchLabels:
      app.kubernetes.io/component: reconciler
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: messaging
