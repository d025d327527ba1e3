apiVersion: v1
kind: Secret
metadata:
  name: release-name-rabbitmq-workers-broker-user-app
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
stringData:
  connection_string: amqp://app:app-password@release-name-rabbitmq-workers-broker.default.svc:5672
  host: release-name-rabbitmq-workers-broker.default.svc
  password: app-password
  port: '5672'
  provider: rabbitmq
  type: rabbitmq
  username: app
type: Opaque
