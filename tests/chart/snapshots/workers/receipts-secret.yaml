apiVersion: v1
kind: Secret
metadata:
  name: release-name-rabbitmq-workers-receipts
  labels:
    app.kubernetes.io/component: receipts
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
stringData:
  MQ_URL: amqp://worker@release-name-rabbitmq-workers-broker:5672
type: Opaque
