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
        {"arguments":{},"auto_delete":false,"durable":true,"internal":false,"name":"test.dead","type":"fanout","vhost":"/"}
      ],
      "queues": [
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"letters","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"test","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"test.retry","vhost":"/"},
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"test.dead","vhost":"/"}
      ],
      "bindings": [
        {"arguments":{},"destination":"test.dead","destination_type":"queue","routing_key":"","source":"test.dead","vhost":"/"}
      ],
      "policies": [
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"test.dead","dead-letter-strategy":"at-least-once","delivery-limit":25,"overflow":"reject-publish"},"name":"test","pattern":"^test$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"","dead-letter-routing-key":"test","dead-letter-strategy":"at-least-once","message-ttl":105000,"overflow":"reject-publish"},"name":"test.retry","pattern":"^test\\.retry$","priority":0,"vhost":"/"}
      ],
      "users": [
        {"password":"admin-password","path":"broker.auth (administrator)","permissions":{"/":{"configure":".*","read":".*","write":".*"}},"role":"administrator","tags":["administrator"],"username":"admin"},
        {"password":"worker-password","path":"broker.auth (worker)","permissions":{"/":{"configure":"^$","read":"^(?:test|test\\.dead)$","write":"^(?:amq\\.default|amq\\.direct|amq\\.fanout|amq\\.headers|amq\\.match|amq\\.topic)$"}},"role":"worker","tags":[],"username":"worker"}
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
        ]
      ],
      "hosts": [
        "release-name-rabbitmq-workers-broker-0.release-name-rabbitmq-workers-broker-nodes.default.svc.cluster.local"
      ],
      "namespace": "default",
      "plugins": [],
      "spread_leaders": true,
      "version": "3.13.7",
      "warnings": [
        "broker.replicas is 1: no messages flow while that broker is down. Use 3 to tolerate one failure.",
        "broker.auth.password, broker.auth.workerPassword, broker.auth.erlangCookie are in the values, which Helm stores with the release. Use broker.auth.existingSecret."
      ]
    }
type: Opaque
