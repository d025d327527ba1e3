apiVersion: keda.sh/v1alpha1
kind: ScaledObject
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
  cooldownPeriod: 300
  maxReplicaCount: 10
  minReplicaCount: 1
  pollingInterval: 15
  scaleTargetRef:
    name: release-name-rabbitmq-workers-consumer
  triggers:
    - metadata:
        activationValue: '0'
        host: https://release-name-rabbitmq-workers-broker.default.svc.cluster.local:15671/
        mode: QueueLength
        protocol: http
        queueName: test
        value: '100'
        vhostName: /
      authenticationRef:
        name: release-name-rabbitmq-workers-scaler
      type: rabbitmq
