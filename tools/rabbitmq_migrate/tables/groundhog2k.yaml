# groundhog2k's chart, up to 2.3.
extends: charts
defaults:
  authentication.user: guest
  options.memoryHighWatermark.value: 0.4
switches: [httpRoute, listenerSet, options.memoryHighWatermark, options.ssl, serviceMonitor]
config: customConfig
fixed:
  k8sPeerDiscoveryPlugin.enabled: true
  managementPlugin.enabled: true
  options.memoryHighWatermark.enabled: true
  options.memoryHighWatermark.type: [relative, absolute]
  prometheusPlugin.enabled: true
  service.amqp.port: 5672
  service.mgmt.port: 15672
renames:
  # Early versions take the credentials directly, later ones under `value`.
  authentication.erlangCookie: {to: broker.auth.erlangCookie, form: text}
  authentication.erlangCookie.secretKey: broker.auth.secretKeys.erlangCookie
  authentication.erlangCookie.value: {to: broker.auth.erlangCookie, form: text}
  authentication.existingSecret: broker.auth.existingSecret
  authentication.password: {to: broker.auth.password, form: text}
  authentication.password.secretKey: broker.auth.secretKeys.password
  authentication.password.value: {to: broker.auth.password, form: text}
  authentication.user: {to: broker.auth.username, form: text}
  authentication.user.secretKey: broker.auth.secretKeys.username
  authentication.user.value: {to: broker.auth.username, form: text}
  clustering.rebalance: broker.spreadLeaders
  customAdvancedConfig: broker.advancedConfig
  customAnnotations: broker.annotations
  customLabels: commonLabels
  env: {to: broker.env, form: environment}
  extraContainers: broker.extraContainers
  extraInitContainers: broker.extraInitContainers
  image.pullPolicy: broker.image.pullPolicy
  imagePullSecrets: imagePullSecrets
  ingress.className: ingress.className
  ingress.hosts: {to: ingress.hosts, form: hosts}
  ingress.tls: ingress.tls
  options.memoryHighWatermark.value: {to: broker.memoryWatermark, form: watermark}
  plugins: broker.plugins
  service.extraPorts: {to: broker.extraPorts, form: ports}
  service.loadBalancerSourceRanges: broker.service.loadBalancerSourceRanges
  serviceMonitor.additionalLabels: monitoring.serviceMonitor.labels
  serviceMonitor.annotations: monitoring.serviceMonitor.annotations
  serviceMonitor.default.interval: monitoring.serviceMonitor.interval
  serviceMonitor.enabled: monitoring.serviceMonitor.enabled
  storage.accessModes: broker.persistence.accessModes
  storage.annotations: broker.persistence.annotations
  storage.className: broker.persistence.storageClass
  storage.labels: broker.persistence.labels
  storage.requestedSize: broker.persistence.size
  terminationGracePeriodSeconds: broker.terminationGracePeriodSeconds
notes:
  args updateStrategyType: tuned the pods; this chart has no such option
  clustering: tuned clustering; broker.replicas is all you need
  extraConfigs extraSecrets extraStorage: mounted files; use broker.extraVolumes and broker.extraVolumeMounts
  extraEnvSecrets: loaded environment variables; use broker.envFrom
  extraSecretConfigs extraSecretAdvancedConfigs: held settings; copy them to broker.extraConfig or broker.advancedConfig
  extraServices listenerSet: created objects that the old release owns; add them to extraObjects under new names
  httpRoute: routed to the old UI; set httpRoute.enabled and httpRoute.parentRefs when that route is gone
  ingress.labels: labeled the Ingress; use commonLabels
  initImage initResources: prepared the broker's files; the start script does that
  k8sPeerDiscoveryPlugin managementPlugin prometheusPlugin: set up a plugin; it is always on here, on its default port
  networkPolicy: limited traffic; set networkPolicy.enabled and list your clients in networkPolicy.from
  options: wrote lines of rabbitmq.conf; use broker.extraConfig
  options.ssl: served TLS from mounted files; TLS is off until you set broker.tls
  podDisruptionBudget: limited evictions; use broker.podDisruptionBudget.maxUnavailable
  securityContext: confined the container; see broker.securityContext
  service: tuned the Service; see broker.service, which uses RabbitMQ's default ports
  serviceMonitor: tuned scraping; see monitoring.serviceMonitor
  storage: chose or mounted the old volume; the new broker gets its own from broker.persistence
