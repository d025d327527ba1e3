apiVersion: v1
kind: Secret
metadata:
  name: orders-producer
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: producer
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
  namespace: default
stringData:
  MQ_URL: amqp://worker%40orders@orders-broker:5672
type: Opaque
