apiVersion: v1
kind: Secret
metadata:
  name: release-name-rabbitmq-workers-broker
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
  erlang-cookie: xQ04e93f1ec26e894bd593fbc8f55df8
  password: xQ04e93f1ec26e894bd593fbc8f55df8
  username: admin
  worker-password: xQ04e93f1ec26e894bd593fbc8f55df8
  worker-username: worker
type: Opaque
