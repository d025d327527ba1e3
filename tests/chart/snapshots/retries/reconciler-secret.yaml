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
        {"arguments":{},"auto_delete":false,"durable":true,"internal":false,"name":"clicks.dead","type":"fanout","vhost":"/"},
        {"arguments":{},"auto_delete":false,"durable":true,"internal":false,"name":"ledger.dead","type":"fanout","vhost":"/"},
        {"arguments":{},"auto_delete":false,"durable":true,"internal":false,"name":"test.dead","type":"fanout","vhost":"/"}
      ],
      "queues": [
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"clicks","vhost":"/"},
        {"arguments":{"x-delivery-limit":3,"x-queue-type":"quorum","x-single-active-consumer":true},"auto_delete":false,"durable":true,"name":"ledger","vhost":"/"},
        {"arguments":{"x-queue-type":"classic"},"auto_delete":false,"durable":true,"name":"mails","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"mails.retry","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"test","vhost":"/"},
        {"arguments":{"x-delivery-limit":-1,"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"clicks.dead","vhost":"/"},
        {"arguments":{"x-delivery-limit":-1,"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"ledger.dead","vhost":"/"},
        {"arguments":{"x-delivery-limit":-1,"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"test.dead","vhost":"/"}
      ],
      "bindings": [
        {"arguments":{},"destination":"clicks.dead","destination_type":"queue","routing_key":"","source":"clicks.dead","vhost":"/"},
        {"arguments":{},"destination":"ledger.dead","destination_type":"queue","routing_key":"","source":"ledger.dead","vhost":"/"},
        {"arguments":{},"destination":"test.dead","destination_type":"queue","routing_key":"","source":"test.dead","vhost":"/"}
      ],
      "policies": [
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"clicks.dead","dead-letter-strategy":"at-least-once","delivery-limit":25,"overflow":"reject-publish"},"name":"clicks","pattern":"^clicks$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"ledger.dead","dead-letter-strategy":"at-least-once","delivery-limit":8,"overflow":"reject-publish"},"name":"ledger","pattern":"^ledger$","priority":0,"vhost":"/"},
        {"apply-to":"classic_queues","definition":{"dead-letter-exchange":"","dead-letter-routing-key":"test.dead","overflow":"reject-publish"},"name":"mails","pattern":"^mails$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"","dead-letter-routing-key":"mails","dead-letter-strategy":"at-least-once","message-ttl":105000,"overflow":"reject-publish"},"name":"mails.retry","pattern":"^mails\\.retry$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"test.dead","dead-letter-strategy":"at-least-once","delayed-retry-max":300000,"delayed-retry-min":10000,"delayed-retry-type":"failed","delivery-limit":20,"overflow":"reject-publish"},"name":"test","pattern":"^test$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"delivery-limit":-1},"name":"clicks.dead","pattern":"^clicks\\.dead$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"delivery-limit":-1},"name":"ledger.dead","pattern":"^ledger\\.dead$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"delivery-limit":-1},"name":"test.dead","pattern":"^test\\.dead$","priority":0,"vhost":"/"}
      ],
      "users": [
        {"password":"admin-password","path":"broker.auth (administrator)","permissions":{"/":{"configure":".*","read":".*","write":".*"}},"role":"administrator","tags":["administrator"],"username":"admin"},
        {"password":"worker-password","path":"broker.auth (worker)","permissions":{"/":{"configure":"^$","read":"^(?:clicks|clicks\\.dead|ledger|ledger\\.dead|mails|mails\\.dead|test\\.dead|test\\.dead\\.dead)$","write":"^(?:amq\\.default|amq\\.direct|amq\\.fanout|amq\\.headers|amq\\.match|amq\\.topic)$"}},"role":"worker","tags":[],"username":"worker"}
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
          "clicks"
        ],
        [
          "/",
          "test.dead"
        ],
        [
          "/",
          "ledger"
        ],
        [
          "/",
          "mails"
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
        "workers.mails consumes from mails, and queues.mails.type is classic: a message that crashes the worker is redelivered forever. Use quorum.",
        "broker.auth.password, broker.auth.workerPassword, broker.auth.erlangCookie are in the values, which Helm stores with the release. Use broker.auth.existingSecret."
      ]
    }
type: Opaque
