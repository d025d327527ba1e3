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
        {"arguments":{},"destination":"returns","kind":"exchange","routingKey":"#","source":"events","vhost":"/"},
        {"arguments":{"kind":"click","x-match":"any"},"destination":"clicks","kind":"queue","routingKey":"","source":"amq.headers","vhost":"/"},
        {"arguments":{},"destination":"letters","kind":"queue","routingKey":"mails","source":"returns","vhost":"/"},
        {"arguments":{},"destination":"orders","kind":"queue","routingKey":"order.*","source":"events","vhost":"/"}
      ],
      "exchanges": [
        {"arguments":{"alternate-exchange":"returns"},"name":"events","type":"topic"},
        {"name":"returns"}
      ],
      "queues": [
        {"name":"clicks","type":"stream","vhost":"/"},
        {"name":"letters","type":"quorum","vhost":"/"},
        {"name":"mails","type":"classic","vhost":"/"},
        {"arguments":{"x-delayed-retry-max":10000,"x-delayed-retry-min":200,"x-delayed-retry-type":"failed","x-quorum-initial-group-size":3},"name":"orders","type":"quorum","vhost":"/"},
        {"name":"pause","type":"quorum","vhost":"/"},
        {"name":"test","type":"quorum","vhost":"/"},
        {"name":"test.helm-test","type":"quorum","vhost":"/"},
        {"name":"thumbnails","type":"classic","vhost":"/"},
        {"name":"weekly","type":"quorum","vhost":"reports"}
      ]
    }
