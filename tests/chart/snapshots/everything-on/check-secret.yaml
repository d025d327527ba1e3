apiVersion: v1
kind: Secret
metadata:
  name: '<masked>'
  annotations:
    argocd.argoproj.io/hook-delete-policy: HookFailed
    example.com/owner: orders
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '-1'
  labels:
    app.kubernetes.io/component: code-check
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
