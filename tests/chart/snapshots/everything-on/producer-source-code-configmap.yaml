apiVersion: v1
kind: ConfigMap
metadata:
  name: orders-producer-source-code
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
data:
  orders.py: |
    def read(start=1):
        while True:
            yield f"order {start}"
            start += 1
