service:
  port: 80
  prot: 81
legacy:
  enabled: true
  hosts: []
  labels: {}
  timeout: null
settings:
  colour: blue
mode: single
ingress:
  enabled: false
  host: example.com
  hots: example.com
proxy:
  url: ""
  headers:
    forwarded: "yes"
timeout: null
