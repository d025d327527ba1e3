apiVersion: v1
kind: Secret
metadata:
  name: orders-reconciler
  annotations:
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
stringData:
  desired.json: |
    {
      "vhosts": [
        {"name":"/"}
      ],
      "exchanges": [
        {"arguments":{},"auto_delete":false,"durable":true,"internal":false,"name":"orders.new.dead","type":"fanout","vhost":"/"},
        {"arguments":{},"auto_delete":false,"durable":true,"internal":false,"name":"orders.urgent.dead","type":"fanout","vhost":"/"}
      ],
      "queues": [
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"orders.new","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"orders.new.helm-test","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"orders.urgent","vhost":"/"},
        {"arguments":{"x-delivery-limit":-1,"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"orders.new.dead","vhost":"/"},
        {"arguments":{"x-delivery-limit":-1,"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"orders.urgent.dead","vhost":"/"}
      ],
      "bindings": [
        {"arguments":{},"destination":"orders.new.dead","destination_type":"queue","routing_key":"","source":"orders.new.dead","vhost":"/"},
        {"arguments":{},"destination":"orders.urgent.dead","destination_type":"queue","routing_key":"","source":"orders.urgent.dead","vhost":"/"}
      ],
      "policies": [
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"orders.new.dead","dead-letter-strategy":"at-least-once","delayed-retry-max":30000,"delayed-retry-min":500,"delayed-retry-type":"all","delivery-limit":5,"overflow":"reject-publish"},"name":"orders.new","pattern":"^orders\\.new$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"orders.urgent.dead","dead-letter-strategy":"at-least-once","delayed-retry-max":30000,"delayed-retry-min":500,"delayed-retry-type":"all","delivery-limit":10,"overflow":"reject-publish"},"name":"orders.urgent","pattern":"^orders\\.urgent$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"delivery-limit":-1},"name":"orders.new.dead","pattern":"^orders\\.new\\.dead$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"delivery-limit":-1},"name":"orders.urgent.dead","pattern":"^orders\\.urgent\\.dead$","priority":0,"vhost":"/"}
      ],
      "users": [
        {"password":"quote \" backslash \\ hash # at @ slash / percent % plus + ümlaut","path":"broker.auth (administrator)","permissions":{"/":{"configure":".*","read":".*","write":".*"}},"role":"administrator","tags":["administrator"],"username":"root@orders"},
        {"password":"quote ' dollar $HOME tick ` colon : star * and space","path":"broker.auth (worker)","permissions":{"/":{"configure":"^$","read":"^(?:orders\\.new\\.helm-test|orders\\.urgent|orders\\.urgent\\.dead)$","write":"^(?:amq\\.default|amq\\.direct|amq\\.fanout|amq\\.headers|amq\\.match|amq\\.topic)$"}},"role":"worker","tags":[],"username":"worker@orders"}
      ],
      "importSecret": "orders-definitions"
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
      "hosts": [
        "orders-broker-0.orders-broker-nodes.default.svc.cluster.example",
        "orders-broker-1.orders-broker-nodes.default.svc.cluster.example",
        "orders-broker-2.orders-broker-nodes.default.svc.cluster.example",
        "orders-broker-3.orders-broker-nodes.default.svc.cluster.example",
        "orders-broker-4.orders-broker-nodes.default.svc.cluster.example"
      ],
      "namespace": "default",
      "plugins": [
        "rabbitmq_shovel",
        "rabbitmq_shovel_management",
        "rabbitmq_mqtt"
      ],
      "spread_leaders": false,
      "version": "4.3.6",
      "warnings": [
        "broker.persistence.retentionPolicy.whenDeleted is Delete: uninstalling deletes all messages.",
        "broker.auth.password, broker.auth.workerPassword, broker.auth.scalerPassword, broker.auth.erlangCookie are in the values, which Helm stores with the release. Use broker.auth.existingSecret.",
        "broker.service.type is LoadBalancer without broker.tls.enabled: passwords and messages leave the cluster unencrypted.",
        "audit is true: the workers log the id of every message. Turn it off in production."
      ]
    }
type: Opaque
