# Snapshots show what the templates make. They hide the rest, so that one edit is one diff.
masks:
  # The files of charts/runtime, which have their own tests.
  - {object: ConfigMap/reconciler, paths: [/data]}
  - {object: ConfigMap/reconciler-topology, paths: [/data]}
  - {object: ConfigMap/guard, paths: [/data]}
  - {object: ConfigMap/guard-topology, paths: [/data]}
  - {object: ConfigMap/preflight, paths: [/data/preflight.sh]}
  - {object: ConfigMap/worker-installer, paths: [/data/*, /binaryData/*]}
  - {object: ConfigMap/broker, paths: [/data/start.sh, /data/join.sh, /data/environment.sh]}
  - {object: ConfigMap/*-dashboard, paths: [/data/*]}
  - {object: Job/check-*, paths: [/spec/template/spec/containers/check/command/3]}
  - {object: Job/python-*, paths: [/spec/template/spec/containers/check/command/3]}
  - {object: Deployment/*, paths: [/spec/template/spec/initContainers/wait-for-broker/args/0]}

  # The lists of those files.
  - {object: Deployment/reconciler, paths: [/spec/template/spec/volumes/code/projected/sources/*/configMap/items]}
  - {object: "Job/*await-*", paths: [/spec/template/spec/volumes/code/projected/sources/*/configMap/items]}
  - {object: "Job/*guard-*", paths: [/spec/template/spec/volumes/code/projected/sources/*/configMap/items]}
  - {object: Pod/doctor-*, paths: [/spec/volumes/code/projected/sources/*/configMap/items]}

  # Checksums. tests/chart checks which changes restart which pods.
  - object: "*"
    paths:
      - /spec/template/metadata/annotations/checksum~1address
      - /spec/template/metadata/annotations/checksum~1code
      - /spec/template/metadata/annotations/checksum~1configmap
      - /spec/template/metadata/annotations/checksum~1installer
      - /spec/jobTemplate/spec/template/metadata/annotations/checksum~1installer
      - /spec/template/metadata/labels/rabbitmq-workers~1revision
      - /spec/template/spec/containers/*/env/CHECKSUM/value
      - /spec/template/spec/containers/*/env/FILES_CHECKSUM/value

  # Names that end with a checksum, and the references to them.
  - {object: Job/await-*, paths: [/spec/template/spec/containers/await/command/5]} # --service
  - {object: Job/rollback-await-*, paths: [/spec/template/spec/containers/await/command/6]} # --service
  - {object: Secret/check-*, paths: [/metadata/name]}
  - {object: Job/check-*, paths: [/metadata/name, /spec/template/spec/volumes/code/secret/secretName]}
  - {object: Job/python-*, paths: [/metadata/name]}
  - {object: Job/await-*, paths: [/metadata/name]}
  - {object: Job/rollback-await-*, paths: [/metadata/name]}
  - {object: Service/rollout-*, paths: [/metadata/name, /spec/selector/rabbitmq-workers~1revision]}
  - {object: "Job/*preflight-*", paths: [/metadata/name]}
  - {object: Job/rollback-guard-*, paths: [/metadata/name]}
  - {object: Job/guard-*, paths: [/metadata/name]}
  - {object: Pod/doctor-*, paths: [/metadata/name]}
  - {object: Pod/test-*, paths: [/metadata/name]}

  # Generated certificates.
  - {object: Secret/broker-ca, paths: [/stringData/*]}
  - {object: Secret/broker-tls, paths: [/stringData/*]}

# Cases that need more than a values file, such as a profile or existing cluster objects.
cases:
  profile-dev: # the profiles from docs/getting-started/install.md, with generated passwords pinned
    values:
      - profiles/dev.yaml
      - broker:
          auth:
            password: admin-password
            workerPassword: worker-password
            erlangCookie: erlang-cookie

  profile-ha:
    values:
      - profiles/ha.yaml
      - broker:
          auth: {existingSecret: broker-credentials}
    set: producer.enabled=false,tests.enabled=false # other cases show these pods

  profile-broker-only:
    values:
      - profiles/broker-only.yaml
      - broker:
          auth: {existingSecret: broker-credentials}
    set: users.app.password=app-password

  profile-external-broker:
    values: profiles/external-broker.yaml
    set: producer.enabled=false,tests.enabled=false

  tls:
    upgrade: true

  minimal: # an upgrade keeps the generated certificates
    set: broker.tls.enabled=true
    upgrade: true
    objects:
      - apiVersion: v1
        kind: Secret
        metadata:
          name: release-name-rabbitmq-workers-broker-ca
        data:
          tls.crt: Q0EgY2VydGlmaWNhdGU= # CA certificate
          tls.key: Q0Ega2V5
      - apiVersion: v1
        kind: Secret
        metadata:
          name: release-name-rabbitmq-workers-broker-tls
          annotations:
            checksum/names: b705c67c4122e1a2
        data:
          ca.crt: Q0EgY2VydGlmaWNhdGU=
          tls.crt: Y2VydGlmaWNhdGU=
          tls.key: a2V5

  even-cluster:
    values: { broker: { replicas: 2 } }
    expectFailure: must be one of 1, 3, 5

waivers:
  - rule: policy-port-is-a-container-port
    object: NetworkPolicy/*-network-broker
    reason: Stream replication (6000-6500) and CLI tools (35672-35682) open their ports on demand
