apiVersion: v1
kind: Secret
metadata:
  name: release-name-rabbitmq-workers-worker-code-d5d9008b
  labels:
    app.kubernetes.io/component: worker-code
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
stringData:
  3e318cd8-models_orders.py: |
    TABLE = "orders"
  4d7c51b1-requirements.txt: |
    sqlalchemy~=2.0
  74a11579-invoices.py: |
    from rabbitmq_workers import Message, Reject


    def handle(message: Message) -> None:
        if not message.body:
            raise Reject("an empty invoice")
        print(message.id)
  ebdc0efe-models___init__.py: ''
