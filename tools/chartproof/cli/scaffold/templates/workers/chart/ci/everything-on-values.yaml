# Turns on every option, so that snapshots and lint cover the whole chart.
nameOverride: shop
commonLabels:
  team: shop
image:
  digest: sha256:0000000000000000000000000000000000000000000000000000000000000000
imagePullSecrets:
  - name: registry
worker:
  env:
    LOG_LEVEL: debug
workers:
  default: {}
  mail:
    replicas: 3
    podDisruptionBudget:
      enabled: false
  reports:
    command: [sh, -c, "trap exit TERM; while true; do date > /tmp/alive; sleep 1 & wait; done"]
    existingSecret: shop-reports
    autoscaling:
      enabled: true
networkPolicy:
  enabled: true
  egress:
    - ports:
        - protocol: TCP
          port: 443
serviceAccount:
  annotations:
    example.com/role: shop
podAnnotations:
  example.com/scrape: "true"
nodeSelector:
  kubernetes.io/os: linux
tolerations:
  - key: dedicated
    operator: Exists
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: shop
