apiVersion: policy/v1
kind: PodDisruptionBudget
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
spec:
  maxUnavailable: 25%
  selector:
    matchLabels:
      app.kubernetes.io/component: producer
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: messaging
  unhealthyPodEvictionPolicy: AlwaysAllow
