apiVersion: v1
kind: Secret
metadata:
  name: orders-worker-code-0395f4f4
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: worker-code
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
  namespace: default
stringData:
  fb38d0df-orders.py: |
    from rabbitmq_workers import Message


    def read(start=1):
        while True:
            yield f"order {start}"
            start += 1


    def handle(messages: list[Message]) -> None:
        print(len(messages))
