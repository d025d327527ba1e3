apiVersion: v1
kind: Secret
metadata:
  name: release-name-rabbitmq-workers-reconciler
  labels:
    app.kubernetes.io/component: reconciler
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
stringData:
  desired.json: |
    {
      "vhosts": [
        {"name":"/"}
      ],
      "exchanges": [
        {"arguments":{},"auto_delete":false,"durable":true,"internal":false,"name":"invoices.dead","type":"fanout","vhost":"/"},
        {"arguments":{},"auto_delete":false,"durable":true,"internal":false,"name":"mails.dead","type":"fanout","vhost":"/"},
        {"arguments":{},"auto_delete":false,"durable":true,"internal":false,"name":"orders.dead","type":"fanout","vhost":"/"},
        {"arguments":{},"auto_delete":false,"durable":true,"internal":false,"name":"receipts.dead","type":"fanout","vhost":"/"},
        {"arguments":{},"auto_delete":false,"durable":true,"internal":false,"name":"test.dead","type":"fanout","vhost":"/"}
      ],
      "queues": [
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"invoices","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"mails","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"orders","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"receipts","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"test","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"test.helm-test","vhost":"/"},
        {"arguments":{"x-delivery-limit":-1,"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"invoices.dead","vhost":"/"},
        {"arguments":{"x-delivery-limit":-1,"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"mails.dead","vhost":"/"},
        {"arguments":{"x-delivery-limit":-1,"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"orders.dead","vhost":"/"},
        {"arguments":{"x-delivery-limit":-1,"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"receipts.dead","vhost":"/"},
        {"arguments":{"x-delivery-limit":-1,"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"test.dead","vhost":"/"}
      ],
      "bindings": [
        {"arguments":{},"destination":"invoices.dead","destination_type":"queue","routing_key":"","source":"invoices.dead","vhost":"/"},
        {"arguments":{},"destination":"mails.dead","destination_type":"queue","routing_key":"","source":"mails.dead","vhost":"/"},
        {"arguments":{},"destination":"orders.dead","destination_type":"queue","routing_key":"","source":"orders.dead","vhost":"/"},
        {"arguments":{},"destination":"receipts.dead","destination_type":"queue","routing_key":"","source":"receipts.dead","vhost":"/"},
        {"arguments":{},"destination":"test.dead","destination_type":"queue","routing_key":"","source":"test.dead","vhost":"/"}
      ],
      "policies": [
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"invoices.dead","dead-letter-strategy":"at-least-once","delayed-retry-max":300000,"delayed-retry-min":10000,"delayed-retry-type":"failed","delivery-limit":25,"overflow":"reject-publish"},"name":"invoices","pattern":"^invoices$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"mails.dead","dead-letter-strategy":"at-least-once","delayed-retry-max":300000,"delayed-retry-min":10000,"delayed-retry-type":"failed","delivery-limit":25,"overflow":"reject-publish"},"name":"mails","pattern":"^mails$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"orders.dead","dead-letter-strategy":"at-least-once","delayed-retry-max":300000,"delayed-retry-min":10000,"delayed-retry-type":"failed","delivery-limit":25,"overflow":"reject-publish"},"name":"orders","pattern":"^orders$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"receipts.dead","dead-letter-strategy":"at-least-once","delayed-retry-max":300000,"delayed-retry-min":10000,"delayed-retry-type":"failed","delivery-limit":25,"overflow":"reject-publish"},"name":"receipts","pattern":"^receipts$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"test.dead","dead-letter-strategy":"at-least-once","delayed-retry-max":300000,"delayed-retry-min":10000,"delayed-retry-type":"failed","delivery-limit":25,"overflow":"reject-publish"},"name":"test","pattern":"^test$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"delivery-limit":-1},"name":"invoices.dead","pattern":"^invoices\\.dead$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"delivery-limit":-1},"name":"mails.dead","pattern":"^mails\\.dead$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"delivery-limit":-1},"name":"orders.dead","pattern":"^orders\\.dead$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"delivery-limit":-1},"name":"receipts.dead","pattern":"^receipts\\.dead$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"delivery-limit":-1},"name":"test.dead","pattern":"^test\\.dead$","priority":0,"vhost":"/"}
      ],
      "users": [
        {"password":"admin-password","path":"broker.auth (administrator)","permissions":{"/":{"configure":".*","read":".*","write":".*"}},"role":"administrator","tags":["administrator"],"username":"admin"},
        {"password":"mailer-password","path":"users.mailer","permissions":{"/":{"configure":"^$","read":"^(?:mails|mails\\.dead)$","write":"^(?:amq\\.default)$"}},"role":"mailer","tags":[],"username":"mailer"},
        {"password":"scaler-password","path":"broker.auth (scaler)","permissions":{"/":{"configure":"^$","read":"^$","write":"^$"}},"role":"scaler","tags":["monitoring"],"username":"scaler"},
        {"password":"worker-password","path":"broker.auth (worker)","permissions":{"/":{"configure":"^$","read":"^(?:invoices|invoices\\.dead|mails\\.dead|orders|orders\\.dead|receipts|receipts\\.dead|test|test\\.dead|test\\.helm-test)$","write":"^(?:amq\\.default|amq\\.direct|amq\\.fanout|amq\\.headers|amq\\.match|amq\\.topic|mails)$"}},"role":"worker","tags":[],"username":"worker"}
      ],
      "importSecret": ""
    }
  release.json: |
    {
      "broker": "release-name-rabbitmq-workers-broker",
      "closed_ports": [],
      "consumed_queues": [
        [
          "/",
          "test"
        ],
        [
          "/",
          "mails"
        ],
        [
          "/",
          "orders"
        ],
        [
          "/",
          "receipts"
        ]
      ],
      "hosts": [
        "release-name-rabbitmq-workers-broker-0.release-name-rabbitmq-workers-broker-nodes.default.svc.cluster.local"
      ],
      "namespace": "default",
      "plugins": [],
      "spread_leaders": true,
      "version": "4.3.6",
      "warnings": [
        "broker.replicas is 1: no messages flow while that broker is down. Use 3 to tolerate one failure.",
        "broker.auth.password, broker.auth.workerPassword, broker.auth.scalerPassword, broker.auth.erlangCookie are in the values, which Helm stores with the release. Use broker.auth.existingSecret."
      ]
    }
type: Opaque
