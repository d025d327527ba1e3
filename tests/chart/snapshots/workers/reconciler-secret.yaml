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
        {"deadLetter":{"enabled":true},"name":"invoices","type":"quorum","vhost":"/"},
        {"arguments":{"x-delivery-limit":7,"x-single-active-consumer":true},"deadLetter":{"enabled":true},"described":true,"name":"ledger","type":"quorum","vhost":"/"},
        {"deadLetter":{"enabled":true,"queue":"invoices.dead"},"described":true,"name":"mails","type":"classic","vhost":"/"},
        {"deadLetter":{"enabled":true,"exchange":"amq.topic","routingKey":"orders.failed"},"described":true,"name":"orders","type":"quorum","vhost":"/"},
        {"name":"test.helm-test","type":"quorum","vhost":"/"}
      ],
      "bindings": [
      ],
      "policies": [
      ],
      "workers": [
        {"queues":["invoices"],"role":"producer","testQueue":"test.helm-test","user":"worker","vhost":"/"},
        {"queues":["mails"],"role":"producer","user":"worker","vhost":"/"},
        {"queues":["invoices"],"role":"consumer","user":"worker","vhost":"/"},
        {"deadLetterTargets":[{"routingKey":"invoices.dead"}],"queues":["mails"],"role":"consumer","user":"mailer","vhost":"/"},
        {"deadLetterTargets":[{"exchange":"amq.topic","routingKey":"orders.failed"}],"queues":["orders","ledger","invoices.dead"],"role":"consumer","user":"worker","vhost":"/"}
      ],
      "users": [
        {"password":"admin-password","path":"broker.auth (administrator)","permissions":{"/":{"configure":".*","read":".*","write":".*"}},"role":"administrator","tags":["administrator"],"username":"admin"},
        {"password":"mailer-password","path":"users.mailer","permissions":{},"role":"mailer","tags":[],"username":"mailer"},
        {"password":"scaler-password","path":"broker.auth (scaler)","permissions":{"/":{}},"role":"scaler","tags":["monitoring"],"username":"scaler"},
        {"password":"worker-password","path":"broker.auth (worker)","permissions":{},"role":"worker","tags":[],"username":"worker"}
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
          "mails"
        ],
        [
          "/",
          "orders"
        ],
        [
          "/",
          "ledger"
        ],
        [
          "/",
          "invoices.dead"
        ]
      ],
      "has_generated_certificate": false,
      "hosts": [
        "release-name-rabbitmq-workers-broker-0.release-name-rabbitmq-workers-broker-nodes.default.svc.cluster.local"
      ],
      "namespace": "default",
      "owner": "chart",
      "plugins": [],
      "version": "4.3.6",
      "warnings": [
        "broker.replicas is 1: no messages flow while that broker is down. Use 3 to tolerate one failure.",
        "workers.mails consumes from mails, and queues.mails.type is classic: a message that crashes the worker is redelivered forever. Use quorum.",
        "broker.auth.password, broker.auth.workerPassword, broker.auth.scalerPassword, broker.auth.erlangCookie are in the values, which Helm stores with the release. Use broker.auth.existingSecret."
      ]
    }
type: Opaque
