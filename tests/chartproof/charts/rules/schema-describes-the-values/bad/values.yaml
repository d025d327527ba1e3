replicas: 1
servcie:
  port: 80
image:
  repository: web
  digest: ""
nodeSelector: {}
