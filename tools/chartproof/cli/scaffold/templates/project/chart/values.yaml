# yaml-language-server: $schema=values.schema.json

# -- Overrides the chart's name in the app.kubernetes.io/name label
nameOverride: ""
# -- Overrides the prefix of every object's name
fullnameOverride: ""
# -- Labels for every object and pod
commonLabels: {}

image:
  # -- Registry and repository
  repository: docker.io/nginxinc/nginx-unprivileged
  # -- Tag; empty for the chart's appVersion
  tag: ""
  # -- Digest (sha256:...) to pin the image to
  digest: ""
  # -- When to pull: Always, IfNotPresent or Never
  pullPolicy: IfNotPresent
# -- Secrets to pull the image with: a list of `name: SECRET`
imagePullSecrets: []

# -- Number of pods
replicas: 1
# -- Environment variables by name
env: {}
# -- Port that the container listens on
containerPort: 8080
# -- HTTP path for the probes
healthPath: /
# -- Requests and limits
resources:
  requests:
    cpu: 50m
    memory: 64Mi
  limits:
    memory: 64Mi

service:
  # -- Type: ClusterIP, NodePort or LoadBalancer
  type: ClusterIP
  # -- Port
  port: 80
  # -- Annotations
  annotations: {}

ingress:
  # -- Expose the Service with an Ingress
  enabled: false
  # -- Class; empty for the cluster's default
  className: ""
  # -- Annotations
  annotations: {}
  # -- Host names
  hosts: []
  # -- Certificates: a list of `secretName` and `hosts`
  tls: []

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
  runAsUser: 101
  runAsGroup: 101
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
