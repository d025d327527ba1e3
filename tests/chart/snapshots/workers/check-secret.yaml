apiVersion: v1
kind: Secret
metadata:
  name: '<masked>'
  annotations:
    argocd.argoproj.io/hook-delete-policy: HookFailed
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '-1'
  labels:
    app.kubernetes.io/component: code-check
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
  74a11579-invoices.py: |
    from rabbitmq_workers import Message, Reject


    def handle(message: Message) -> None:
        if not message.body:
            raise Reject("an empty invoice")
        print(message.id)
  ebdc0efe-models___init__.py: ''
