apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orders-consumer
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: consumer
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
  namespace: default
spec:
  minAvailable: 2
  selector:
    matchLabels:
      app.kubernetes.io/component: consumer
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: messaging
  unhealthyPodEvictionPolicy: AlwaysAllow
