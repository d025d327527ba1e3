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
        {"deadLetter":{"enabled":true},"name":"test","type":"quorum","vhost":"/"},
        {"name":"test.helm-test","type":"quorum","vhost":"/"}
      ],
      "bindings": [
      ],
      "policies": [
      ],
      "workers": [
        {"queues":["test"],"role":"consumer","testQueue":"test.helm-test","user":"worker","vhost":"/"}
      ],
      "users": [
        {"password":"admin-password","path":"broker.auth (administrator)","permissions":{"/":{"configure":".*","read":".*","write":".*"}},"role":"administrator","tags":["administrator"],"username":"admin"},
        {"password":"worker-password","path":"broker.auth (worker)","permissions":{},"role":"worker","tags":[],"username":"worker"}
      ],
      "importSecret": ""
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
      "has_generated_certificate": false,
      "hosts": [
        "release-name-rabbitmq-workers-broker-0.release-name-rabbitmq-workers-broker-nodes.default.svc.cluster.local",
        "release-name-rabbitmq-workers-broker-1.release-name-rabbitmq-workers-broker-nodes.default.svc.cluster.local",
        "release-name-rabbitmq-workers-broker-2.release-name-rabbitmq-workers-broker-nodes.default.svc.cluster.local"
      ],
      "namespace": "default",
      "owner": "chart",
      "plugins": [],
      "version": "4.3.6",
      "warnings": [
        "broker.auth.password, broker.auth.workerPassword, broker.auth.erlangCookie are in the values, which Helm stores with the release. Use broker.auth.existingSecret."
      ]
    }
type: Opaque
