apiVersion: v1
kind: ConfigMap
metadata:
  name: orders-reconciler-state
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
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: reconciler
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
  namespace: default
data:
  desired.json: |
    {
      "version": "4.3.6",
      "policyPriority": 1000,
      "vhosts": ["/"],
      "exchanges": [
      ],
      "queues": [
        {"deadLetter":{"enabled":true},"delayedRetry":"failed","deliveryLimit":5,"described":true,"name":"orders.new","type":"quorum","vhost":"/"},
        {"name":"orders.new.helm-test","type":"quorum","vhost":"/"},
        {"deadLetter":{"enabled":true},"deliveryLimit":5,"name":"orders.urgent","type":"quorum","vhost":"/"}
      ],
      "bindings": [
      ],
      "statedBindings": [
      ],
      "policies": [
      ],
      "consumers": [
        {"queues":["orders.urgent"],"vhost":"/"}
      ],
      "users": [
        {"passwordKey":"password","path":"broker.auth (administrator)","permissions":{"/":{"configure":".*","read":".*","write":".*"}},"role":"administrator","secret":"orders-broker","tags":["administrator"],"username":"root@orders","usernameKey":"username"},
        {"passwordKey":"worker-password","path":"broker.auth (worker)","permissions":{"/":{"configure":"^$","read":"^(?:(?:orders\\.urgent)(?:|\\.dead|\\.delay\\.(?:5s|1m|10m|6h))|orders\\.new\\.helm-test)$","write":"^(?:amq\\.default|amq\\.direct|amq\\.fanout|amq\\.headers|amq\\.match|amq\\.topic)$"}},"role":"worker","secret":"orders-broker","tags":[],"username":"worker@orders","usernameKey":"worker-username"}
      ],
      "importFrom": "orders-definitions"
    }
  release.json: |
    {
      "broker": "orders-broker",
      "closed_ports": [],
      "consumed_queues": [
        [
          "/",
          "orders.urgent"
        ]
      ],
      "has_generated_certificate": false,
      "hosts": [
        "orders-broker-0.orders-broker-nodes.default.svc.cluster.example",
        "orders-broker-1.orders-broker-nodes.default.svc.cluster.example",
        "orders-broker-2.orders-broker-nodes.default.svc.cluster.example",
        "orders-broker-3.orders-broker-nodes.default.svc.cluster.example",
        "orders-broker-4.orders-broker-nodes.default.svc.cluster.example"
      ],
      "namespace": "default",
      "owner": "chart",
      "plugins": [
        "rabbitmq_shovel",
        "rabbitmq_shovel_management",
        "rabbitmq_mqtt"
      ],
      "queues": [
        "orders.new",
        "orders.new.helm-test",
        "orders.urgent"
      ],
      "version": "4.3.6",
      "warnings": [
        "broker.persistence.retentionPolicy.whenDeleted is Delete: uninstalling deletes all messages.",
        "broker.service.type is LoadBalancer without broker.tls.enabled: passwords and messages leave the cluster unencrypted."
      ]
    }
