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
      "version": "4.3.8",
      "policyPriority": 0,
      "vhosts": ["/"],
      "exchanges": [
      ],
      "queues": [
        {"name":"test.helm-test","type":"quorum","vhost":"/"}
      ],
      "bindings": [
      ],
      "policies": [
      ],
      "consumers": [
      ],
      "users": [
        {"passwordKey":"password","path":"broker.auth (administrator)","permissions":{"/":{"configure":".*","read":".*","write":".*"}},"role":"administrator","secret":"broker-credentials","tags":["administrator"],"username":"admin","usernameKey":"username"},
        {"checksum":"c0741d74e1d41a97476cbf1e058018439fd032d4b3d83e281b705b5547a07077","passwordKey":"password","path":"users.app","permissions":{"/":{"configure":".*","read":".*","write":".*"}},"role":"app","secret":"release-name-rabbitmq-workers-broker-user-app","tags":[],"username":"app","usernameKey":"username"},
        {"passwordKey":"worker-password","path":"broker.auth (worker)","permissions":{},"role":"worker","secret":"broker-credentials","tags":[],"username":"worker","usernameKey":"worker-username"}
      ],
      "importSecret": ""
    }
  release.json: |
    {
      "broker": "release-name-rabbitmq-workers-broker",
      "closed_ports": [],
      "consumed_queues": [],
      "has_generated_certificate": false,
      "hosts": [
        "release-name-rabbitmq-workers-broker-0.release-name-rabbitmq-workers-broker-nodes.default.svc.cluster.local"
      ],
      "namespace": "default",
      "owner": "chart",
      "plugins": [],
      "queues": [
        "test.helm-test"
      ],
      "version": "4.3.8",
      "warnings": [
        "broker.replicas is 1: no messages flow while that broker is down. Use 3 to tolerate one failure."
      ]
    }
type: Opaque
