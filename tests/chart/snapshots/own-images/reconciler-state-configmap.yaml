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
        {"consumedByOwnImage":true,"deadLetter":{"enabled":true},"delayedRetry":"all","name":"test","type":"quorum","vhost":"/"},
        {"name":"test.helm-test","type":"quorum","vhost":"/"}
      ],
      "bindings": [
      ],
      "statedBindings": [
      ],
      "policies": [
      ],
      "consumers": [
      ],
      "users": [
        {"passwordKey":"password","path":"broker.auth (administrator)","permissions":{"/":{"configure":".*","read":".*","write":".*"}},"role":"administrator","secret":"release-name-rabbitmq-workers-broker","tags":["administrator"],"username":"admin","usernameKey":"username"},
        {"passwordKey":"password","path":"users.app","permissions":{"/":{"configure":"^(?:test)$","read":"^(?:test)$","write":"^(?:amq\\.default|test)$"}},"role":"app","secret":"release-name-rabbitmq-workers-broker-user-app","tags":[],"username":"app","usernameKey":"username"},
        {"passwordKey":"password","path":"users.feed","permissions":{"/":{"configure":"^(?:test)$","read":"^(?:test)$","write":"^(?:amq\\.default|test)$"}},"role":"feed","secret":"feed-login","tags":[],"username":"feed","usernameKey":"username"},
        {"passwordKey":"worker-password","path":"broker.auth (worker)","permissions":{},"role":"worker","secret":"release-name-rabbitmq-workers-broker","tags":[],"username":"worker","usernameKey":"worker-username"}
      ],
      "importFrom": ""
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
      "has_generated_certificate": false,
      "hosts": [
        "release-name-rabbitmq-workers-broker-0.release-name-rabbitmq-workers-broker-nodes.default.svc.cluster.local"
      ],
      "namespace": "default",
      "own_image_queues": [
        "test"
      ],
      "owner": "chart",
      "plugins": [],
      "queues": [
        "test",
        "test.helm-test"
      ],
      "version": "4.3.9",
      "warnings": [
        "broker.replicas is 1: no messages flow while that broker is down. Use 3 to tolerate one failure."
      ]
    }
