# Bitnami's chart, 12 to 16.
extends: charts
defaults:
  auth.username: user
  auth.existingSecretPasswordKey: rabbitmq-password
  auth.existingSecretErlangKey: rabbitmq-erlang-cookie
  auth.tls.failIfNoPeerCert: true
  ingress.hostname: rabbitmq.local
  memoryHighWatermark.value: 0.4
switches: [auth.tls, auth.tls.sslOptionsPassword, diagnosticMode, ldap, loadDefinition, memoryHighWatermark, metrics,
  metrics.prometheusRule, metrics.serviceMonitor.default, metrics.serviceMonitor.detailed, metrics.serviceMonitor.perObject,
  persistentVolumeClaimRetentionPolicy, serviceBindings, volumePermissions]
config: extraConfiguration
fixed:
  auth.enableLoopbackUser: false
  clustering.addressType: hostname
  clustering.enabled: true
  ingress.path: /
  logs: "-"
  memoryHighWatermark.enabled: true
  memoryHighWatermark.type: [relative, absolute]
  persistentVolumeClaimRetentionPolicy.enabled: true
  service.ports.amqp: 5672
  service.ports.amqpTls: 5671
  service.ports.manager: 15672
renames:
  advancedConfiguration: broker.advancedConfig
  auth.erlangCookie: {to: broker.auth.erlangCookie, form: text}
  auth.existingErlangSecret: {to: broker.auth.existingSecret, if_equal: auth.existingPasswordSecret}
  auth.existingPasswordSecret: {to: broker.auth.existingSecret, if_equal: auth.existingErlangSecret}
  auth.existingSecretErlangKey: broker.auth.secretKeys.erlangCookie
  auth.existingSecretPasswordKey: broker.auth.secretKeys.password
  auth.password: {to: broker.auth.password, form: text}
  auth.tls.enabled: {to: broker.tls.enabled, also: {broker.tls.plainListeners: true}}
  auth.tls.existingSecret:
    to: broker.tls.existingSecret
    also: {broker.tls.source: existingSecret, broker.tls.interNode: false}
    caveat: add the new Service's name to the certificate, or set broker.tls.serverName
  auth.tls.failIfNoPeerCert: broker.tls.verifyClients
  auth.username: {to: broker.auth.username, form: text}
  clustering.rebalance: broker.spreadLeaders
  commonAnnotations: commonAnnotations
  commonLabels: commonLabels
  dnsConfig: broker.dnsConfig
  extraEnvVars: {to: broker.env, form: environment, caveat: "the official image ignores variables that only Bitnami's scripts read"}
  extraPlugins: {to: broker.plugins, form: words}
  extraVolumeMounts: broker.extraVolumeMounts
  extraVolumes: broker.extraVolumes
  global.imagePullSecrets: global.imagePullSecrets
  global.imageRegistry: global.imageRegistry
  hostAliases: broker.hostAliases
  image.pullPolicy: broker.image.pullPolicy
  image.pullSecrets: imagePullSecrets
  ingress.hostname: {to: ingress.hosts, form: words}
  ingress.extraHosts: {to: ingress.hosts, form: hosts}
  ingress.tls: {to: ingress.tls, form: certificate, using: [ingress.hostname, ingress.existingSecret]}
  ingress.extraTls: ingress.tls
  ingress.ingressClassName: ingress.className
  initContainers: broker.extraInitContainers
  memoryHighWatermark.value: {to: broker.memoryWatermark, form: watermark}
  metrics.prometheusRule.additionalLabels: monitoring.prometheusRule.labels
  metrics.prometheusRule.enabled: monitoring.prometheusRule.enabled
  metrics.serviceMonitor.annotations: monitoring.serviceMonitor.annotations
  metrics.serviceMonitor.enabled: monitoring.serviceMonitor.enabled
  metrics.serviceMonitor.interval: monitoring.serviceMonitor.interval
  metrics.serviceMonitor.labels: monitoring.serviceMonitor.labels
  metrics.serviceMonitor.scrapeTimeout: monitoring.serviceMonitor.scrapeTimeout
  metrics.serviceMonitor.default.enabled: monitoring.serviceMonitor.enabled
  metrics.serviceMonitor.default.interval: monitoring.serviceMonitor.interval
  metrics.serviceMonitor.default.scrapeTimeout: monitoring.serviceMonitor.scrapeTimeout
  pdb.create: broker.podDisruptionBudget.enabled
  persistence.accessModes: broker.persistence.accessModes
  persistence.annotations: broker.persistence.annotations
  persistence.enabled: broker.persistence.enabled
  persistence.labels: broker.persistence.labels
  persistence.size: broker.persistence.size
  global.defaultStorageClass: broker.persistence.storageClass
  persistence.storageClass: broker.persistence.storageClass
  global.storageClass: broker.persistence.storageClass
  persistentVolumeClaimRetentionPolicy: broker.persistence.retentionPolicy
  plugins: {to: broker.plugins, form: words}
  podAntiAffinityPreset: broker.podAntiAffinity.preset
  service.externalTrafficPolicy: broker.service.externalTrafficPolicy
  service.extraPorts: {to: broker.extraPorts, form: ports}
  service.loadBalancerClass: broker.service.loadBalancerClass
  service.loadBalancerSourceRanges: broker.service.loadBalancerSourceRanges
  sidecars: broker.extraContainers
  statefulsetAnnotations: broker.annotations
  terminationGracePeriodSeconds: broker.terminationGracePeriodSeconds
notes:
  auth.enableLoopbackUser: kept the user to localhost; set loopback_users in broker.extraConfig
  auth.existingPasswordSecret auth.existingErlangSecret: held one credential; broker.auth.existingSecret needs the password and the cookie in one Secret
  auth.securePassword auth.updatePassword usePasswordFiles: chose how to set the password; this chart updates it whenever it changes
  auth.tls: supplied or checked certificates; set broker.tls.source, or clients must trust a new CA
  automountServiceAccountToken: let brokers query the Kubernetes API; they don't need it here
  clustering: tuned clustering; broker.replicas is all you need
  command args lifecycleHooks diagnosticMode initScripts initScriptsCM initScriptsSecret:
    ran your commands in the container; use broker.extraInitContainers or broker.extraContainers
  communityPlugins: downloaded plugins; build them into broker.image
  configuration configurationExistingSecret extraConfigurationExistingSecret: held rabbitmq.conf; copy your own lines to broker.extraConfig
  advancedConfigurationExistingSecret: held advanced.config; copy it to broker.advancedConfig
  containerPorts hostPorts extraContainerPorts service.ports service.portNames: set ports; they are RabbitMQ's defaults here, plus broker.extraPorts
  containerSecurityContext global.compatibility: confined the container; see broker.securityContext
  dnsPolicy enableServiceLinks schedulerName updateStrategy: tuned the pods; this chart has no such option
  extraDeploy extraSecrets extraSecretsPrependReleaseName serviceBindings: created objects that the old release owns; add them to extraObjects under new names
  extraEnvVarsCM extraEnvVarsSecret: loaded environment variables; use broker.envFrom
  featureFlags: enabled feature flags; a new broker enables all stable ones
  global.security: allowed other images; broker.image takes any
  ingress: added routes; this chart serves broker.managementPath on each of ingress.hosts
  ingress.existingSecret ingress.secrets ingress.selfSigned: supplied the UI's certificate; make sure that the Secret in ingress.tls outlives the old release
  kubeVersion namespaceOverride: overrode Helm's options; pass them to Helm
  ldap: set up LDAP logins; use broker.plugins and auth_ldap lines in broker.extraConfig
  loadDefinition: imported definitions; convert an export, and set broker.definitions.existingSecret
  logs: chose a log file; brokers log to the container's output
  maxAvailableSchedulers onlineSchedulers: limited Erlang's threads; set RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS in broker.env
  metrics: served metrics on port 9419; they are always on here, on port 15692
  metrics.prometheusRule: defined alerts; add yours to monitoring.prometheusRule.extraGroups
  metrics.serviceMonitor: tuned scraping; see monitoring.serviceMonitor
  networkPolicy: limited traffic; set networkPolicy.enabled and list your clients in networkPolicy.from
  nodeAffinityPreset podAffinityPreset: placed the pods; use broker.nodeSelector or broker.affinity
  pdb: limited evictions; use broker.podDisruptionBudget.maxUnavailable
  persistence: chose or mounted the old volume; the new broker gets its own from broker.persistence
  queue_leader_locator queue_master_locator: placed new queues; set queue_leader_locator in broker.extraConfig
  resourcesPreset: sized the pods; set broker.resources
  service servicenameOverride: tuned the Services; see broker.service, or add your own to extraObjects
  service.nodePorts: reserved ports that the old Service still holds; set broker.service.nodePorts when it is gone
  statefulsetLabels: labeled the StatefulSet; use commonLabels
  tcpListenOptions: tuned sockets; set tcp_listen_options in broker.extraConfig
  ulimitNofiles: limited open files; the container runtime's limit applies here
  volumePermissions: changed the volume's owner; broker.podSecurityContext.fsGroup does that
