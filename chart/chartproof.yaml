# The programs in charts/runtime/admin and charts/runtime/installer have their own tests, and would fill every snapshot.
masks:
  - &code
    object: ConfigMap/*-reconciler
    paths: [/data]
  - &guard-code
    object: ConfigMap/*-upgrade-guard
    paths: [/data]
  - &code-checksum
    object: Deployment/*-reconciler
    paths: [/spec/template/metadata/annotations/checksum~1code]
  - &installer
    object: ConfigMap/*-worker-installer
    paths: [/data, /binaryData]
  - &installer-checksum
    object: "*"
    paths:
      - /spec/template/metadata/annotations/checksum~1installer
      - /spec/jobTemplate/spec/template/metadata/annotations/checksum~1installer

# Cases that need more than a values file, such as a profile or existing cluster objects.
cases:
  profile-dev: # the profiles from docs/chart/guide.md, with generated passwords pinned
    values:
      - profiles/dev.yaml
      - broker:
          auth: &pinned
            password: admin-password
            workerPassword: worker-password
            erlangCookie: erlang-cookie

  profile-ha:
    values:
      - profiles/ha.yaml
      - broker:
          auth: *pinned
    masks:
      - *code
      - *guard-code
      - *code-checksum
      - *installer
      - *installer-checksum
      - object: Secret/broker-ca
        paths: [/stringData/*]
      - object: Secret/broker-tls
        paths: [/stringData/*]

  profile-external-broker:
    values: profiles/external-broker.yaml

  tls-generated: # an upgrade keeps the existing certificates
    values: ci/default-values.yaml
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
    expectFailure: use 1 or 3

waivers:
  - rule: policy-port-is-a-container-port
    object: NetworkPolicy/*-network-brokers
    reason: Stream replication (6000-6500) and CLI tools (35672-35682) open their ports on demand
