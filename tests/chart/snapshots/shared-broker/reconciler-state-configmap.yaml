apiVersion: v1
kind: ConfigMap
metadata:
  name: release-name-rabbitmq-workers-reconciler-state
  annotations:
    chartproof/immutable: |
      - items: /data/desired.json/exchanges
        keys: [/name, /vhost]
        defaults: {type: direct, vhost: /}
        fields: [/type, /arguments]
      - items: /data/desired.json/queues
        keys: [/name, /vhost]
        fields: [/type, /arguments]
        except: [/arguments/x-consumer-*, /arguments/x-delayed-retry-*]
        unless: {/old/adopt: [false], /new/adopt: [false]}
      - items: /data/desired.json/queues
        keys: [/name, /vhost]
        fields: [/arguments]
        except: [/arguments/x-delayed-retry-type]
        unless: {/old/adopt: [false], /new/adopt: [false], /old/type: [classic, stream]}
      - items: /data/desired.json/queues
        keys: [/name, /vhost]
        fields: [/arguments/x-delayed-retry-type]
        unless:
          /old/adopt: [false]
          /new/adopt: [false]
          /old/type: [classic, stream]
          /old/arguments/x-delayed-retry-min: [null]
          /old/arguments/x-delayed-retry-type: [null]
  labels:
    app.kubernetes.io/component: reconciler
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
