# Names that Bitnami's, CloudPirates' and groundhog2k's charts share. table.py describes the format.
switches: [ingress]
fixed:
  enabled: true # a subchart's condition
renames:
  affinity: {to: broker.affinity, caveat: "it overrides broker.podAntiAffinity, so add a rule that keeps brokers apart"}
  clusterDomain: clusterDomain
  ingress.annotations: ingress.annotations
  ingress.enabled: {to: ingress.enabled, caveat: "the old Ingress has the same host, so turn one off while both brokers run"}
  nodeSelector: broker.nodeSelector
  podAnnotations: broker.podAnnotations
  podLabels: broker.podLabels
  priorityClassName: broker.priorityClassName
  replicaCount: broker.replicas
  resources: broker.resources
  service.annotations: broker.service.annotations
  service.type: broker.service.type
  serviceAccount.annotations: broker.serviceAccount.annotations
  serviceAccount.create: broker.serviceAccount.create
  serviceAccount.name: broker.serviceAccount.name
  tolerations: broker.tolerations
  topologySpreadConstraints: {to: broker.topologySpreadConstraints, form: without_selectors}
notes:
  affinity.podAntiAffinity: kept pods apart by their old labels; use broker.podAntiAffinity
  fullnameOverride nameOverride: named the old objects; give broker.service an alias to keep the address
  image: chose the image; this chart runs the official one, set by broker.image
  livenessProbe readinessProbe startupProbe customLivenessProbe customReadinessProbe customStartupProbe:
    tuned the old health checks; see broker.startupProbe, broker.readinessProbe and broker.livenessProbe
  podManagementPolicy revisionHistoryLimit: tuned the StatefulSet; this chart has no such option
  podSecurityContext: set the pods' user and group; broker.podSecurityContext already fits the official image
  rbac serviceAccount.automountServiceAccountToken: let brokers query the Kubernetes API; they don't need it here
