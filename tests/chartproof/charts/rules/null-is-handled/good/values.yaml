image:
  repository: web
  tag: "1"
name: web
mode: single
service:
  port: 80
login:
  user: admin
