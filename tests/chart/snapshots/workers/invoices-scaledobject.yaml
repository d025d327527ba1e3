apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: release-name-rabbitmq-workers-invoices
  labels:
    app.kubernetes.io/component: invoices
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        scaleDown:
          stabilizationWindowSeconds: 60
  cooldownPeriod: 120
  fallback:
    failureThreshold: 3
    replicas: 2
  maxReplicaCount: 20
  minReplicaCount: 0
  pollingInterval: 5
  scaleTargetRef:
    name: release-name-rabbitmq-workers-invoices
  triggers:
    - metadata:
        activationValue: '5'
        host: http://release-name-rabbitmq-workers-broker.default.svc.cluster.local:15672/
        mode: QueueLength
        protocol: http
        queueName: invoices
        value: '50'
        vhostName: /
      authenticationRef:
        name: release-name-rabbitmq-workers-scaler
      type: rabbitmq
    - metadata:
        desiredReplicas: '3'
        end: '0 18 * * 1-5'
        start: '0 8 * * 1-5'
        timezone: Etc/UTC
      type: cron
