auth: {username: garden, password: hush-password}
ingress:
  enabled: true
  hostname: mq.example.com
  tls: true
  annotations:
    cert-manager.io/issuer: garden
    cert-manager.io/issuer-group: issuers.example.com
    cert-manager.io/issuer-kind: Issuer
    external-dns.alpha.kubernetes.io/cloudflare-proxied: "true"
    external-dns.alpha.kubernetes.io/hostname: mq.example.com
    ingress.kubernetes.io/proxy-body-size: "0"
    ingress.kubernetes.io/ssl-redirect: "true"
    nginx.ingress.kubernetes.io/proxy-body-size: "0"
    nginx.ingress.kubernetes.io/ssl-redirect: "true"
