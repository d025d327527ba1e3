image:
  repository: web
  tag: "1"
name: web
labels: {}
cluster:
  enabled: false
  hosts: [a]
