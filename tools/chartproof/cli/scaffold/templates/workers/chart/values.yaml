# yaml-language-server: $schema=values.schema.json

# -- The app.kubernetes.io/name label, in place of the chart's name
nameOverride: ""
# -- Prefix of every object's name, in place of one made from the release and the chart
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

# What every worker has that does not say it itself.
worker:
  # -- What the container runs. It has to touch /tmp/alive every few seconds, and end on SIGTERM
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
  # -- Seconds a pod has to finish what it began before it is killed
  terminationGracePeriodSeconds: 30
  autoscaling:
    # -- Let Kubernetes set the number of pods
    enabled: false
    # -- Fewest pods
    minReplicas: 1
    # -- Most pods
    maxReplicas: 10
    # -- Share of the requested CPU to aim at, in percent
    targetCPU: 80
  podDisruptionBudget:
    # -- Limit how many pods a drain of nodes may take away at a time
    enabled: true
    # -- Pods that may be away, a number or a share
    maxUnavailable: 1

# -- The workers, by name: each takes what it does not say itself from `worker`
workers:
  default: {}

networkPolicy:
  # -- Let nothing into the pods, and out of them nothing but DNS and what follows
  enabled: false
  # -- Where pods may go: a list of rules, as `egress` in a NetworkPolicy
  egress: []

serviceAccount:
  # -- Create a ServiceAccount. No token is mounted either way
  create: true
  # -- Its name; made from the release's if empty, `default` if none is created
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
# -- Where pods are to run, and which apart
affinity: {}
