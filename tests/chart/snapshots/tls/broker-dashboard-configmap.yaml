apiVersion: v1
kind: ConfigMap
metadata:
  name: release-name-rabbitmq-workers-broker-dashboard
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    grafana_dashboard: '1'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
data:
  rabbitmq-workers-broker.json: '<masked>'
