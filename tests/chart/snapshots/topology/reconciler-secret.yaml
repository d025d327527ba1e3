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
        {"name":"/"},
        {"name":"reports"}
      ],
      "exchanges": [
        {"arguments":{},"auto_delete":false,"durable":true,"internal":false,"name":"orders.dead","type":"fanout","vhost":"/"},
        {"arguments":{},"auto_delete":false,"durable":true,"internal":false,"name":"test.dead","type":"fanout","vhost":"/"},
        {"arguments":{},"auto_delete":false,"durable":true,"internal":false,"name":"thumbnails.dead","type":"fanout","vhost":"/"},
        {"arguments":{"alternate-exchange":"returns"},"auto_delete":false,"durable":true,"internal":false,"name":"events","type":"topic","vhost":"/"},
        {"arguments":{},"auto_delete":false,"durable":true,"internal":false,"name":"returns","type":"direct","vhost":"/"}
      ],
      "queues": [
        {"arguments":{"x-queue-type":"stream"},"auto_delete":false,"durable":true,"name":"clicks","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"letters","vhost":"/"},
        {"arguments":{"x-queue-type":"classic"},"auto_delete":false,"durable":true,"name":"mails","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum","x-quorum-initial-group-size":3},"auto_delete":false,"durable":true,"name":"orders","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"pause","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"test","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"test.helm-test","vhost":"/"},
        {"arguments":{"x-queue-type":"classic"},"auto_delete":false,"durable":true,"name":"thumbnails","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"thumbnails.retry","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"weekly","vhost":"reports"},
        {"arguments":{"x-delivery-limit":-1,"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"orders.dead","vhost":"/"},
        {"arguments":{"x-delivery-limit":-1,"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"test.dead","vhost":"/"},
        {"arguments":{"x-delivery-limit":-1,"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"thumbnails.dead","vhost":"/"}
      ],
      "bindings": [
        {"arguments":{},"destination":"orders.dead","destination_type":"queue","routing_key":"","source":"orders.dead","vhost":"/"},
        {"arguments":{},"destination":"test.dead","destination_type":"queue","routing_key":"","source":"test.dead","vhost":"/"},
        {"arguments":{},"destination":"thumbnails.dead","destination_type":"queue","routing_key":"","source":"thumbnails.dead","vhost":"/"},
        {"arguments":{},"destination":"returns","destination_type":"exchange","routing_key":"#","source":"events","vhost":"/"},
        {"arguments":{"kind":"click","x-match":"any"},"destination":"clicks","destination_type":"queue","routing_key":"","source":"amq.headers","vhost":"/"},
        {"arguments":{},"destination":"letters","destination_type":"queue","routing_key":"mails","source":"returns","vhost":"/"},
        {"arguments":{},"destination":"orders","destination_type":"queue","routing_key":"order.*","source":"events","vhost":"/"}
      ],
      "policies": [
        {"apply-to":"streams","definition":{"max-age":"7D","max-length-bytes":20000000000},"name":"clicks","pattern":"^clicks$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"delivery-limit":-1},"name":"letters","pattern":"^letters$","priority":0,"vhost":"/"},
        {"apply-to":"classic_queues","definition":{"dead-letter-exchange":"returns","dead-letter-routing-key":"mails","message-ttl":3600000,"overflow":"reject-publish-dlx"},"name":"mails","pattern":"^mails$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"orders.dead","dead-letter-strategy":"at-least-once","delayed-retry-max":10000,"delayed-retry-min":200,"delayed-retry-type":"failed","delivery-limit":3,"max-length":1000000,"max-length-bytes":1610612736,"overflow":"reject-publish"},"name":"orders","pattern":"^orders$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"","dead-letter-routing-key":"test","dead-letter-strategy":"at-least-once","message-ttl":1000,"overflow":"reject-publish"},"name":"pause","pattern":"^pause$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"test.dead","dead-letter-strategy":"at-least-once","delayed-retry-max":1,"delayed-retry-min":1,"delayed-retry-type":"failed","delivery-limit":25,"overflow":"reject-publish"},"name":"test","pattern":"^test$","priority":0,"vhost":"/"},
        {"apply-to":"classic_queues","definition":{"dead-letter-exchange":"thumbnails.dead","overflow":"reject-publish"},"name":"thumbnails","pattern":"^thumbnails$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"","dead-letter-routing-key":"thumbnails","dead-letter-strategy":"at-least-once","message-ttl":1000,"overflow":"reject-publish"},"name":"thumbnails.retry","pattern":"^thumbnails\\.retry$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"delivery-limit":-1},"name":"orders.dead","pattern":"^orders\\.dead$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"delivery-limit":-1},"name":"test.dead","pattern":"^test\\.dead$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"delivery-limit":-1},"name":"thumbnails.dead","pattern":"^thumbnails\\.dead$","priority":0,"vhost":"/"},
        {"apply-to":"queues","definition":{"max-length":100},"name":"returns","pattern":"^returns\\.","priority":10,"vhost":"/"}
      ],
      "users": [
        {"password":"admin-password","path":"broker.auth (administrator)","permissions":{"/":{"configure":".*","read":".*","write":".*"},"reports":{"configure":".*","read":".*","write":".*"}},"role":"administrator","tags":["administrator"],"username":"admin"},
        {"passwordKey":"password","path":"users.billing","permissions":{"/":{"configure":"^$","read":"^orders$","write":"^$"},"reports":{"configure":"^weekly","read":".*","write":".*"}},"role":"billing","secret":"billing-rabbitmq","tags":[],"username":"billing","usernameKey":"login"},
        {"password":"prometheus-password","path":"users.prometheus","permissions":{},"role":"prometheus","tags":["monitoring"],"username":"prometheus@example.com"},
        {"password":"shop-password","path":"users.shop","permissions":{"/":{"configure":"^$","read":"^$","write":"^events$"}},"role":"shop","tags":[],"username":"shop"},
        {"password":"worker-password","path":"broker.auth (worker)","permissions":{"/":{"configure":"^$","read":"^(?:test|test\\.dead|test\\.helm-test|thumbnails|thumbnails\\.dead)$","write":"^(?:amq\\.default|amq\\.direct|amq\\.fanout|amq\\.headers|amq\\.match|amq\\.topic|events|returns)$"}},"role":"worker","tags":[],"username":"worker"}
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
          "thumbnails"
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
        "workers.thumbnails consumes from thumbnails, and queues.thumbnails.type is classic: a message that crashes the worker is redelivered forever. Use quorum.",
        "broker.auth.password, broker.auth.workerPassword, broker.auth.erlangCookie are in the values, which Helm stores with the release. Use broker.auth.existingSecret."
      ]
    }
type: Opaque
