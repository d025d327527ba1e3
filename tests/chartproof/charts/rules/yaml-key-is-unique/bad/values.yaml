labels:
  app: other
web:
  port: 80
  debug: false
  port: 8080
labels:
  app: another
