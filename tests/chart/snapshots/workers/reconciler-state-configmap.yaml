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
      "version": "4.3.9",
      "policyPriority": 1000,
      "vhosts": ["/"],
      "exchanges": [
      ],
      "queues": [
        {"deadLetter":{"enabled":true},"name":"imports","type":"quorum","vhost":"/"},
        {"deadLetter":{"enabled":true},"name":"invoices","type":"quorum","vhost":"/"},
        {"arguments":{"x-delivery-limit":7,"x-single-active-consumer":true},"deadLetter":{"enabled":true},"described":true,"name":"ledger","type":"quorum","vhost":"/"},
        {"deadLetter":{"enabled":true,"queue":"invoices.dead"},"described":true,"name":"mails","type":"classic","vhost":"/"},
        {"deadLetter":{"enabled":true,"exchange":"amq.topic","routingKey":"orders.failed"},"described":true,"name":"orders","type":"quorum","vhost":"/"},
        {"name":"test.helm-test","type":"quorum","vhost":"/"}
      ],
      "bindings": [
      ],
      "statedBindings": [
      ],
      "policies": [
      ],
      "consumers": [
        {"queues":["invoices"],"vhost":"/"},
        {"queues":["mails"],"vhost":"/"},
        {"queues":["orders","ledger","invoices.dead"],"vhost":"/"}
      ],
      "users": [
        {"passwordKey":"password","path":"broker.auth (administrator)","permissions":{"/":{"configure":".*","read":".*","write":".*"}},"role":"administrator","secret":"release-name-rabbitmq-workers-broker","tags":["administrator"],"username":"admin","usernameKey":"username"},
        {"passwordKey":"password","path":"users.mailer","permissions":{"/":{"configure":"^$","read":"^(?:(?:mails)(?:|\\.dead|\\.delay\\.(?:5s|1m|10m|6h))|invoices\\.dead)$","write":"^(?:amq\\.default)$"}},"role":"mailer","secret":"release-name-rabbitmq-workers-broker-user-mailer","tags":[],"username":"mailer","usernameKey":"username"},
        {"passwordKey":"scaler-password","path":"broker.auth (scaler)","permissions":{"/":{"configure":"^$","read":"^$","write":"^$"}},"role":"scaler","secret":"release-name-rabbitmq-workers-broker","tags":["monitoring"],"username":"scaler","usernameKey":"scaler-username"},
        {"passwordKey":"worker-password","path":"broker.auth (worker)","permissions":{"/":{"configure":"^$","read":"^(?:(?:invoices|invoices\\.dead|ledger|orders)(?:|\\.dead|\\.delay\\.(?:5s|1m|10m|6h))|imports\\.dead|test\\.helm-test)$","write":"^(?:amq\\.default|amq\\.direct|amq\\.fanout|amq\\.headers|amq\\.match|amq\\.topic|imports)$"}},"role":"worker","secret":"release-name-rabbitmq-workers-broker","tags":[],"username":"worker","usernameKey":"worker-username"}
      ],
      "importFrom": ""
    }
  release.json: |
    {
      "broker": "release-name-rabbitmq-workers-broker",
      "classic_queues": [
        "mails"
      ],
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
      "queues": [
        "imports",
        "invoices",
        "ledger",
        "mails",
        "orders",
        "test.helm-test"
      ],
      "unconsumed_queues": [
        [
          "/",
          "imports"
        ]
      ],
      "version": "4.3.9",
      "warnings": [
        "broker.replicas is 1: no messages flow while that broker is down. Use 3 to tolerate one failure.",
        "workers.mails consumes from mails, and queues.mails.type is classic: a message that crashes the worker is redelivered forever. Use quorum."
      ]
    }
