licence: accepted
service:
  port: 80
  name: web
greeting: Hello
mode: single
extra: {}
ingress:
  enabled: false
  host: example.com
