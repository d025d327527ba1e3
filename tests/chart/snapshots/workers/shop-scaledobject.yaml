apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: release-name-rabbitmq-workers-shop
  labels:
    app.kubernetes.io/component: shop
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
    name: release-name-rabbitmq-workers-shop
  triggers:
    - metadata:
        activationValue: '0'
        host: http://release-name-rabbitmq-workers-broker.default.svc.cluster.local:15672/
        mode: QueueLength
        protocol: http
        queueName: orders
        value: '100'
        vhostName: /
      authenticationRef:
        name: release-name-rabbitmq-workers-scaler
      type: rabbitmq
    - metadata:
        activationValue: '0'
        host: http://release-name-rabbitmq-workers-broker.default.svc.cluster.local:15672/
        mode: QueueLength
        protocol: http
        queueName: ledger
        value: '100'
        vhostName: /
      authenticationRef:
        name: release-name-rabbitmq-workers-scaler
      type: rabbitmq
    - metadata:
        activationValue: '0'
        host: http://release-name-rabbitmq-workers-broker.default.svc.cluster.local:15672/
        mode: QueueLength
        protocol: http
        queueName: invoices.dead
        value: '100'
        vhostName: /
      authenticationRef:
        name: release-name-rabbitmq-workers-scaler
      type: rabbitmq
