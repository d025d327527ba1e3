apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: release-name-rabbitmq-workers-consumer
  labels:
    app.kubernetes.io/component: consumer
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: consumer
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: rabbitmq-workers
  unhealthyPodEvictionPolicy: AlwaysAllow
