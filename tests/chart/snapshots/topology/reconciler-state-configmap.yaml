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
      "vhosts": ["/","reports"],
      "exchanges": [
        {"arguments":{"alternate-exchange":"returns"},"name":"events","type":"topic"},
        {"name":"returns"}
      ],
      "queues": [
        {"described":true,"maxAgeSeconds":604800,"maxLengthBytes":20000000000,"name":"clicks","type":"stream","vhost":"/"},
        {"deadLetter":{"enabled":false},"deliveryLimit":-1,"described":true,"name":"letters","type":"quorum","vhost":"/"},
        {"deadLetter":{"enabled":true,"exchange":"returns","routingKey":"mails"},"described":true,"messageTtlSeconds":3600,"name":"mails","overflow":"reject-publish-dlx","type":"classic","vhost":"/"},
        {"arguments":{"x-delayed-retry-max":10000,"x-delayed-retry-min":200,"x-delayed-retry-type":"failed","x-quorum-initial-group-size":3},"deadLetter":{"enabled":true},"delayedRetry":"failed","deliveryLimit":3,"described":true,"maxLength":1000000,"maxLengthBytes":1610612736,"name":"orders","type":"quorum","vhost":"/"},
        {"deadLetter":{"enabled":true,"queue":"test"},"delayedRetry":"failed","described":true,"messageTtlSeconds":1,"name":"pause","type":"quorum","vhost":"/"},
        {"deadLetter":{"enabled":true},"name":"test","type":"quorum","vhost":"/"},
        {"name":"test.helm-test","type":"quorum","vhost":"/"},
        {"consumerTimeoutSeconds":7200,"deadLetter":{"enabled":true},"described":true,"name":"thumbnails","type":"classic","vhost":"/"},
        {"deadLetter":{"enabled":true},"delayedRetry":"failed","name":"weekly","type":"quorum","vhost":"reports"}
      ],
      "bindings": [
        {"arguments":{},"destination":"returns","kind":"exchange","routingKey":"#","source":"events","vhost":"/"},
        {"arguments":{"kind":"click","x-match":"any"},"destination":"clicks","kind":"queue","routingKey":"","source":"amq.headers","vhost":"/"},
        {"arguments":{},"destination":"letters","kind":"queue","routingKey":"mails","source":"returns","vhost":"/"},
        {"arguments":{},"destination":"orders","kind":"queue","routingKey":"order.*","source":"events","vhost":"/"}
      ],
      "statedBindings": [
        "exchanges.returns.bindings",
        "queues.clicks.bindings",
        "queues.letters.bindings",
        "queues.orders.bindings"
      ],
      "policies": [
        {"applyTo":"queues","definition":{"max-length":100},"name":"returns","pattern":"^returns\\.","priority":10}
      ],
      "consumers": [
        {"queues":["test"],"vhost":"/"},
        {"queues":["thumbnails"],"vhost":"/"}
      ],
      "users": [
        {"passwordKey":"password","path":"broker.auth (administrator)","permissions":{"/":{"configure":".*","read":".*","write":".*"},"reports":{"configure":".*","read":".*","write":".*"}},"role":"administrator","secret":"release-name-rabbitmq-workers-broker","tags":["administrator"],"username":"admin","usernameKey":"username"},
        {"passwordKey":"password","path":"users.billing","permissions":{"/":{"configure":"^$","read":"^orders$","write":"^$"},"reports":{"configure":"^weekly","read":".*","write":".*"}},"role":"billing","secret":"billing-rabbitmq","tags":[],"username":"billing","usernameKey":"login"},
        {"passwordKey":"password","path":"users.prometheus","permissions":{},"role":"prometheus","secret":"release-name-rabbitmq-workers-broker-user-prometheus","tags":["monitoring"],"username":"prometheus@example.com","usernameKey":"username"},
        {"passwordKey":"password","path":"users.shop","permissions":{"/":{"configure":"^$","read":"^$","write":"^events$"}},"role":"shop","secret":"release-name-rabbitmq-workers-broker-user-shop","tags":[],"username":"shop","usernameKey":"username"},
        {"passwordKey":"worker-password","path":"broker.auth (worker)","permissions":{"/":{"configure":"^$","read":"^(?:(?:test|thumbnails)(?:|\\.dead|\\.delay\\.(?:5s|1m|10m|6h))|test\\.helm-test)$","write":"^(?:amq\\.default|amq\\.direct|amq\\.fanout|amq\\.headers|amq\\.match|amq\\.topic|events|returns)$"}},"role":"worker","secret":"release-name-rabbitmq-workers-broker","tags":[],"username":"worker","usernameKey":"worker-username"}
      ],
      "importFrom": ""
    }
  release.json: |
    {
      "broker": "release-name-rabbitmq-workers-broker",
      "classic_queues": [
        "mails",
        "thumbnails"
      ],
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
      "has_generated_certificate": false,
      "hosts": [
        "release-name-rabbitmq-workers-broker-0.release-name-rabbitmq-workers-broker-nodes.default.svc.cluster.local"
      ],
      "namespace": "default",
      "owner": "chart",
      "plugins": [],
      "queues": [
        "clicks",
        "letters",
        "mails",
        "orders",
        "pause",
        "test",
        "test.helm-test",
        "thumbnails",
        "weekly"
      ],
      "version": "4.3.9",
      "warnings": [
        "broker.replicas is 1: no messages flow while that broker is down. Use 3 to tolerate one failure.",
        "workers.thumbnails consumes from thumbnails, and queues.thumbnails.type is classic: a message that crashes the worker is redelivered forever. Use quorum."
      ]
    }
