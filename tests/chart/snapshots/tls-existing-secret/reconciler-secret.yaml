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
        {"arguments":{"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"test","vhost":"/"},
        {"arguments":{"x-delivery-limit":-1,"x-queue-type":"quorum"},"auto_delete":false,"durable":true,"name":"test.dead","vhost":"/"}
      ],
      "bindings": [
        {"arguments":{},"destination":"test.dead","destination_type":"queue","routing_key":"","source":"test.dead","vhost":"/"}
      ],
      "policies": [
        {"apply-to":"quorum_queues","definition":{"dead-letter-exchange":"test.dead","dead-letter-strategy":"at-least-once","delayed-retry-max":300000,"delayed-retry-min":10000,"delayed-retry-type":"failed","delivery-limit":25,"overflow":"reject-publish"},"name":"test","pattern":"^test$","priority":0,"vhost":"/"},
        {"apply-to":"quorum_queues","definition":{"delivery-limit":-1},"name":"test.dead","pattern":"^test\\.dead$","priority":0,"vhost":"/"}
      ],
      "users": [
        {"passwordKey":"password","path":"broker.auth (administrator)","permissions":{"/":{"configure":".*","read":".*","write":".*"}},"role":"administrator","secret":"broker-credentials","tags":["administrator"],"username":"admin","usernameKey":"username"},
        {"passwordKey":"worker-password","path":"broker.auth (worker)","permissions":{"/":{"configure":"^$","read":"^(?:test|test\\.dead)$","write":"^(?:amq\\.default|amq\\.direct|amq\\.fanout|amq\\.headers|amq\\.match|amq\\.topic)$"}},"role":"worker","secret":"broker-credentials","tags":[],"username":"worker","usernameKey":"worker-username"}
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
      "version": "4.3.6",
      "warnings": [
        "broker.replicas is 1: no messages flow while that broker is down. Use 3 to tolerate one failure.",
        "broker.tls.plainListeners is true: clients can still send passwords unencrypted.",
        "broker.service.loadBalancerSourceRanges is empty: the load balancer accepts connections from any address, including to the management API. Choose its ports with broker.service.ports."
      ]
    }
type: Opaque
