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
      ],
      "queues": [
        {"deadLetter":{"enabled":true},"name":"test","type":"quorum","vhost":"/"}
      ],
      "bindings": [
      ],
      "statedBindings": [
      ],
      "policies": [
      ],
      "consumers": [
        {"queues":["test"],"vhost":""}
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
          "test"
        ]
      ],
      "hosts": [],
      "namespace": "default",
      "owner": "default.release-name-rabbitmq-workers",
      "queues": [
        "test"
      ],
      "vhost": "",
      "warnings": []
    }
