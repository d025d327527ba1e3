apiVersion: v1
kind: ConfigMap
metadata:
  name: orders-broker-dashboard
  annotations:
    example.com/owner: orders
    grafana_folder: Messaging
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    dashboards: main
    grafana_dashboard: '1'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
  namespace: default
data:
  rabbitmq-workers-broker.json: '<masked>'
