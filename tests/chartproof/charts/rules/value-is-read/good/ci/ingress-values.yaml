ingress:
  enabled: true
