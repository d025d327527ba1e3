apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: release-name-rabbitmq-workers-broker-client-tls
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  dnsNames:
    - release-name-rabbitmq-workers
  duration: 720h
  issuerRef:
    kind: ClusterIssuer
    name: messaging
    group: cert-manager.io
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Always
    size: 256
  renewBefore: 240h
  secretName: release-name-rabbitmq-workers-broker-client-tls
  usages:
    - digital signature
    - key encipherment
    - server auth
    - client auth
