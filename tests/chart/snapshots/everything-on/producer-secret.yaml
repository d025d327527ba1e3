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
  MQ_URL: amqp://worker%40orders:quote%20%27%20dollar%20%24HOME%20tick%20%60%20colon%20%3A%20star%20%2A%20and%20space@orders-broker:5672/
type: Opaque
