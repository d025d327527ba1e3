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
      "version": "4.1.3",
      "policyPriority": 1000,
      "vhosts": ["/"],
      "exchanges": [
      ],
      "queues": [
        {"deadLetter":{"enabled":false},"name":"test","type":"quorum","vhost":"/"}
      ],
      "bindings": [
      ],
      "statedBindings": [
      ],
      "policies": [
      ],
      "consumers": [
        {"queues":["test"],"vhost":"/"}
      ],
      "users": [
        {"passwordKey":"password","path":"broker.auth (administrator)","permissions":{"/":{"configure":".*","read":".*","write":".*"}},"role":"administrator","secret":"release-name-rabbitmq-workers-broker","tags":["administrator"],"username":"admin","usernameKey":"username"},
        {"passwordKey":"worker-password","path":"broker.auth (worker)","permissions":{"/":{"configure":"^$","read":"^(?:(?:test)(?:|\\.dead|\\.delay\\.(?:5s|1m|10m|6h)))$","write":"^(?:amq\\.default|amq\\.direct|amq\\.fanout|amq\\.headers|amq\\.match|amq\\.topic)$"}},"role":"worker","secret":"release-name-rabbitmq-workers-broker","tags":[],"username":"worker","usernameKey":"worker-username"}
      ],
      "importFrom": ""
    }
  release.json: |
    {
      "broker": "release-name-rabbitmq-workers-broker",
      "closed_ports": [
        5672,
        15672,
        15692
      ],
      "consumed_queues": [
        [
          "/",
          "test"
        ]
      ],
      "has_generated_certificate": true,
      "hosts": [
        "release-name-rabbitmq-workers-broker-0.release-name-rabbitmq-workers-broker-nodes.default.svc.cluster.local"
      ],
      "namespace": "default",
      "owner": "chart",
      "plugins": [],
      "queues": [
        "test"
      ],
      "version": "4.1.3",
      "warnings": [
        "broker.persistence.enabled is false: a broker loses its messages whenever its pod is replaced.",
        "broker.replicas is 1: no messages flow while that broker is down. Use 3 to tolerate one failure.",
        "queueDefaults.deadLetter.enabled is false: a message that uses up its retries is dropped."
      ]
    }
