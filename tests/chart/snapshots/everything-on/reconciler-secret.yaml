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
  namespace: default
stringData:
  desired.json: |
    {
      "version": "4.3.6",
      "policyPriority": 0,
      "vhosts": ["/"],
      "exchanges": [
      ],
      "queues": [
        {"deadLetter":{"enabled":true},"deliveryLimit":5,"described":true,"name":"orders.new","type":"quorum","vhost":"/"},
        {"name":"orders.new.helm-test","type":"quorum","vhost":"/"},
        {"deadLetter":{"enabled":true},"deliveryLimit":5,"name":"orders.urgent","type":"quorum","vhost":"/"}
      ],
      "bindings": [
      ],
      "policies": [
      ],
      "workers": [
        {"queues":["orders.urgent"],"role":"producer","testQueue":"orders.new.helm-test","user":"worker","vhost":"/"},
        {"queues":["orders.urgent"],"role":"consumer","user":"worker","vhost":"/"}
      ],
      "users": [
        {"password":"quote \" backslash \\ hash # at @ slash / percent % plus + ümlaut","path":"broker.auth (administrator)","permissions":{"/":{"configure":".*","read":".*","write":".*"}},"role":"administrator","tags":["administrator"],"username":"root@orders"},
        {"password":"quote ' dollar $HOME tick ` colon : star * and space","path":"broker.auth (worker)","permissions":{},"role":"worker","tags":[],"username":"worker@orders"}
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
      "version": "4.3.6",
      "warnings": [
        "broker.persistence.retentionPolicy.whenDeleted is Delete: uninstalling deletes all messages.",
        "broker.auth.password, broker.auth.workerPassword, broker.auth.scalerPassword, broker.auth.erlangCookie are in the values, which Helm stores with the release. Use broker.auth.existingSecret.",
        "broker.service.type is LoadBalancer without broker.tls.enabled: passwords and messages leave the cluster unencrypted.",
        "audit is true: the workers log the id of every message. Turn it off in production."
      ]
    }
type: Opaque
