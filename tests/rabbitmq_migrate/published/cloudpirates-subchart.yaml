rabbitmq:
  enabled: true
  fullnameOverride: mq
  replicaCount: 3
  auth: {username: bakery, existingErlangCookieKey: erlang-cookie, existingPasswordKey: password}
  peerDiscoveryK8sPlugin: {enabled: true, addressType: hostname}
  rbac: {create: true}
  serviceAccount: {create: true}
  service: {type: ClusterIP}
  persistence: {enabled: false}
  metrics: {enabled: false}
