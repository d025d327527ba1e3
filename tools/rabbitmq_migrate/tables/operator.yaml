# The spec of a RabbitmqCluster, rabbitmq.com/v1beta1.
defaults:
  persistence.storage: 10Gi
  resources: {requests: {cpu: 1000m, memory: 2Gi}, limits: {cpu: 2000m, memory: 2Gi}}
config: rabbitmq.additionalConfig
renames:
  affinity: {to: broker.affinity, caveat: "it overrides broker.podAntiAffinity, so add a rule that keeps brokers apart"}
  imagePullSecrets: imagePullSecrets
  override.statefulSet.spec.template.metadata.annotations: broker.podAnnotations
  override.statefulSet.spec.template.metadata.labels: broker.podLabels
  override.statefulSet.spec.template.spec.nodeSelector: broker.nodeSelector
  override.statefulSet.spec.template.spec.priorityClassName: broker.priorityClassName
  override.statefulSet.spec.template.spec.topologySpreadConstraints: {to: broker.topologySpreadConstraints, form: without_selectors}
  persistence.storage: broker.persistence.size
  persistence.storageClassName: broker.persistence.storageClass
  rabbitmq.additionalPlugins: {to: broker.plugins, caveat: "list the ports of MQTT, STOMP or streams in broker.extraPorts"}
  rabbitmq.advancedConfig: broker.advancedConfig
  replicas: broker.replicas
  resources: broker.resources
  service.annotations: broker.service.annotations
  service.ipFamilyPolicy: broker.service.ipFamilyPolicy
  service.type: broker.service.type
  terminationGracePeriodSeconds: broker.terminationGracePeriodSeconds
  tls.secretName:
    to: broker.tls.existingSecret
    also:
      broker.tls.enabled: true
      broker.tls.source: existingSecret
      broker.tls.plainListeners: true
      broker.tls.interNode: false
    caveat: add the new Service's name to the certificate, or set broker.tls.serverName
  tls.disableNonTLSListeners: {to: broker.tls.plainListeners, form: negated}
  tolerations: broker.tolerations
notes:
  affinity.podAntiAffinity: kept pods apart by their old labels; use broker.podAntiAffinity
  autoEnableAllFeatureFlags: enabled feature flags; a new broker enables all stable ones
  delayStartSeconds: waited for DNS; brokers retry here
  image: chose the image; this chart runs the official one, set by broker.image
  override: patched the operator's objects; see broker.service, broker.extraContainers and broker.extraVolumes
  persistence.emptyDir: tuned temporary storage; set broker.persistence.enabled to false
  rabbitmq.envConfig: set environment variables; use broker.env
  rabbitmq.erlangInetConfig: set up name resolution; the chart detects IPv6 by itself
  secretBackend: fetched credentials; use broker.auth.existingSecret or broker.auth.externalSecret
  service.labels: labeled the Service; use commonLabels
  skipPostDeploySteps: controlled rebalancing; use broker.spreadLeaders
  tls.caSecretName: verified clients; add ca.crt to broker.tls.existingSecret and set broker.tls.verifyClients
