# yaml-language-server: $schema=values.schema.json

# -- Overrides the chart's name in the app.kubernetes.io/name label
nameOverride: ""
# -- Overrides the prefix of every object's name
fullnameOverride: ""
# -- Labels for every object and pod
commonLabels: {}

image:
  # -- Registry and repository
  repository: docker.io/library/busybox
  # -- Tag; empty for the chart's appVersion
  tag: ""
  # -- Digest (sha256:...) to pin the image to
  digest: ""
  # -- When to pull: Always, IfNotPresent or Never
  pullPolicy: IfNotPresent
# -- Secrets to pull the image with: a list of `name: SECRET`
imagePullSecrets: []

# Defaults for every worker.
worker:
  # -- The container's command. It must touch /tmp/alive every few seconds, and exit on SIGTERM
  command:
    - sh
    - -c
    - trap exit TERM; while true; do date > /tmp/alive; sleep 5 & wait; done
  # -- Number of pods, unless autoscaling sets it
  replicas: 1
  # -- Environment variables by name
  env: {}
  # -- Secret whose keys are environment variables too; empty for none
  existingSecret: ""
  # -- Requests and limits
  resources:
    requests:
      cpu: 50m
      memory: 64Mi
    limits:
      memory: 64Mi
  # -- Seconds without a sign of life until a pod restarts
  patienceSeconds: 30
  # -- Seconds a pod has to finish its work before it is killed
  terminationGracePeriodSeconds: 30
  autoscaling:
    # -- Let Kubernetes set the number of pods
    enabled: false
    # -- Minimum number of pods
    minReplicas: 1
    # -- Maximum number of pods
    maxReplicas: 10
    # -- Target CPU use, as a percentage of the request
    targetCPU: 80
  podDisruptionBudget:
    # -- Limit how many pods a node drain may evict at once
    enabled: true
    # -- Number or percentage of pods that may be unavailable
    maxUnavailable: 1

# -- The workers, by name. Each inherits its defaults from `worker`
workers:
  default: {}

networkPolicy:
  # -- Deny all ingress, and all egress except DNS and the rules below
  enabled: false
  # -- Allowed destinations, like `egress` in a NetworkPolicy
  egress: []

serviceAccount:
  # -- Create a ServiceAccount. No token is mounted either way
  create: true
  # -- Name; generated if empty, or `default` if none is created
  name: ""
  # -- Its annotations
  annotations: {}
# -- Annotations of the pods
podAnnotations: {}
# -- Security context of the pods
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65534
  runAsGroup: 65534
  seccompProfile:
    type: RuntimeDefault
# -- Security context of the container
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop:
      - ALL
# -- Labels that a node must have
nodeSelector: {}
# -- Taints that the pods tolerate
tolerations: []
# -- Affinity and anti-affinity rules
affinity: {}
