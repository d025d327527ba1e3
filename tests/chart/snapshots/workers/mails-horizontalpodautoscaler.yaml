apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: release-name-rabbitmq-workers-mails
  labels:
    app.kubernetes.io/component: mails
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  maxReplicas: 10
  metrics:
    - external:
        metric:
          name: rabbitmq_detailed_queue_messages
          selector:
            matchLabels:
              queue: mails
        target:
          averageValue: '100'
          type: AverageValue
      type: External
    - resource:
        name: memory
        target:
          averageUtilization: 75
          type: Utilization
      type: Resource
  minReplicas: 2
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: release-name-rabbitmq-workers-mails
