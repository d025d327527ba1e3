# Turns on every option, so that snapshots and lint cover the whole chart.
nameOverride: shop
commonLabels:
  team: shop
image:
  digest: sha256:0000000000000000000000000000000000000000000000000000000000000000
imagePullSecrets:
  - name: registry
replicas: 3
env:
  LOG_LEVEL: debug
service:
  type: LoadBalancer
  annotations:
    example.com/owner: shop
ingress:
  enabled: true
  className: nginx
  annotations:
    example.com/owner: shop
  hosts:
    - shop.example.com
  tls:
    - secretName: shop-tls
      hosts:
        - shop.example.com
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
