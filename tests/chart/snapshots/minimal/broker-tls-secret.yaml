apiVersion: v1
kind: Secret
metadata:
  name: release-name-rabbitmq-workers-broker-tls
  annotations:
    checksum/names: b705c67c4122e1a2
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
  ca.crt: '<masked>'
  tls.crt: '<masked>'
  tls.key: '<masked>'
type: kubernetes.io/tls
