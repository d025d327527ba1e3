apiVersion: v1
kind: ConfigMap
metadata:
  name: orders-consumer-handler-code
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
data:
  orders.py: |
    from rabbitmq_workers import Message


    def handle(messages: list[Message]) -> None:
        print(len(messages))
