apiVersion: v1
kind: ConfigMap
metadata:
  name: release-name-rabbitmq-workers-guard-state
  annotations:
    argocd.argoproj.io/hook-delete-policy: HookFailed
    helm.sh/hook: pre-install,pre-upgrade,pre-rollback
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
  desired.json: |
    {
      "version": "",
      "policyPriority": 1000,
      "vhosts": ["/"],
      "exchanges": [
        {"name":"orders","type":"topic"}
      ],
      "queues": [
        {"name":"default.release-name-rabbitmq-workers.helm-test","type":"quorum","vhost":"/"},
        {"adopt":true,"deadLetter":{"enabled":true},"name":"invoices","type":"quorum","vhost":"/"}
      ],
      "bindings": [
        {"arguments":{},"destination":"invoices","kind":"queue","routingKey":"order.placed","source":"orders","vhost":"/"}
      ],
      "statedBindings": [
        "queues.invoices.bindings"
      ],
      "policies": [
      ],
      "consumers": [
        {"queues":["invoices"],"vhost":""}
      ],
      "users": [
      ],
      "importFrom": ""
    }
  release.json: |
    {
      "broker": "release-name-rabbitmq-workers-broker",
      "consumed_queues": [
        [
          "",
          "invoices"
        ]
      ],
      "hosts": [],
      "namespace": "default",
      "owner": "default.release-name-rabbitmq-workers",
      "queues": [
        "default.release-name-rabbitmq-workers.helm-test",
        "invoices"
      ],
      "vhost": "shop/eu",
      "warnings": []
    }
