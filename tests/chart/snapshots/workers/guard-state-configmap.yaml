apiVersion: v1
kind: ConfigMap
metadata:
  name: release-name-rabbitmq-workers-guard-state
  annotations:
    argocd.argoproj.io/hook-delete-policy: HookFailed
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '-1'
  labels:
    app.kubernetes.io/component: guard
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
data:
  desired.json: |-
    {
      "bindings": [
      ],
      "exchanges": [
      ],
      "queues": [
        {"name":"imports","type":"quorum","vhost":"/"},
        {"name":"invoices","type":"quorum","vhost":"/"},
        {"arguments":{"x-delivery-limit":7,"x-single-active-consumer":true},"name":"ledger","type":"quorum","vhost":"/"},
        {"name":"mails","type":"classic","vhost":"/"},
        {"name":"orders","type":"quorum","vhost":"/"},
        {"name":"test.helm-test","type":"quorum","vhost":"/"}
      ]
    }
