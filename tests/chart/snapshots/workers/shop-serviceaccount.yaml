apiVersion: v1
kind: ServiceAccount
metadata:
  name: release-name-rabbitmq-workers-shop
  labels:
    app.kubernetes.io/component: shop
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '4.3.6'
    helm.sh/chart: rabbitmq-workers-0.2.0
automountServiceAccountToken: false
