# CloudPirates' chart, 0.21.
extends: charts
defaults:
  auth.username: admin
  config.memoryHighWatermark.value: 0.4
  ingress.hosts: [{host: rabbitmq.local}]
switches: [config.memoryHighWatermark, definitions, gatewayAPI.httpRoute, metrics, persistentVolumeClaimRetentionPolicy, queueBalancing]
config: config.extraConfiguration
fixed:
  auth.enabled: true
  config.memoryHighWatermark.enabled: true
  config.memoryHighWatermark.type: [relative, absolute]
  managementPlugin.enabled: true
  metrics.enabled: true
  metrics.port: 15692
  peerDiscoveryK8sPlugin.addressType: hostname
  peerDiscoveryK8sPlugin.enabled: true
  persistentVolumeClaimRetentionPolicy.enabled: true
  service.amqpPort: 5672
  service.managementPort: 15672
renames:
  additionalPlugins: broker.plugins
  auth.erlangCookie: {to: broker.auth.erlangCookie, form: text}
  auth.existingErlangCookieKey: broker.auth.secretKeys.erlangCookie
  auth.existingPasswordKey: broker.auth.secretKeys.password
  auth.existingSecret: broker.auth.existingSecret
  auth.password: {to: broker.auth.password, form: text}
  auth.username: {to: broker.auth.username, form: text}
  commonAnnotations: commonAnnotations
  commonLabels: commonLabels
  config.advancedConfiguration: broker.advancedConfig
  config.memoryHighWatermark.value: {to: broker.memoryWatermark, form: watermark}
  customScripts.initContainers: broker.extraInitContainers
  extraEnvVars: {to: broker.env, form: environment}
  extraPorts: {to: broker.extraPorts, form: ports}
  extraVolumeMounts: broker.extraVolumeMounts
  extraVolumes: broker.extraVolumes
  global.imagePullSecrets: global.imagePullSecrets
  global.imageRegistry: global.imageRegistry
  image.imagePullPolicy: broker.image.pullPolicy
  ingress.className: ingress.className
  ingress.hosts: {to: ingress.hosts, form: hosts}
  ingress.tls: ingress.tls
  metrics.serviceMonitor.annotations: monitoring.serviceMonitor.annotations
  metrics.serviceMonitor.enabled: monitoring.serviceMonitor.enabled
  metrics.serviceMonitor.interval: monitoring.serviceMonitor.interval
  metrics.serviceMonitor.labels: monitoring.serviceMonitor.labels
  metrics.serviceMonitor.scrapeTimeout: monitoring.serviceMonitor.scrapeTimeout
  pdb.create: broker.podDisruptionBudget.enabled
  persistence.accessModes: broker.persistence.accessModes
  persistence.annotations: broker.persistence.annotations
  persistence.enabled: broker.persistence.enabled
  persistence.labels: broker.persistence.labels
  persistence.size: broker.persistence.size
  persistence.storageClass: broker.persistence.storageClass
  persistentVolumeClaimRetentionPolicy: broker.persistence.retentionPolicy
  service.externalTrafficPolicy: broker.service.externalTrafficPolicy
  statefulsetAnnotations: broker.annotations
notes:
  auth.enabled: turned the initial user off; broker.auth always creates an administrator
  auth.erlangCookiePermissions initContainer: prepared the broker's files; the start script does that
  config.logging: tuned logging; set log.console.level in broker.extraConfig
  containerSecurityContext: confined the container; see broker.securityContext
  customScripts: ran your commands in the container; use broker.extraContainers
  definitions: imported definitions; convert an export, and set broker.definitions.existingSecret
  extraObjects: created objects that the old release owns; add them to extraObjects under new names
  gatewayAPI: routed to the old UI; set httpRoute.enabled and httpRoute.parentRefs when that route is gone
  installPlugins: downloaded plugins; build them into broker.image
  managementPlugin peerDiscoveryK8sPlugin: set up a plugin; it is always on here
  metrics: tuned scraping; see monitoring.serviceMonitor
  namespaceOverride: chose the namespace; pass it to Helm
  pdb: limited evictions; use broker.podDisruptionBudget.maxUnavailable
  persistence: chose or mounted the old volume; the new broker gets its own from broker.persistence
  queueBalancing: spread queues over brokers; broker.spreadLeaders does that
  service: tuned the Services; see broker.service, which uses RabbitMQ's default ports
  statefulsetLabels: labeled the StatefulSet; use commonLabels
