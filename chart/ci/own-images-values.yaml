# Programs that don't use our framework: see docs/getting-started/own-images.md.
broker:
  auth:
    password: admin-password
    workerPassword: worker-password
    erlangCookie: erlang-cookie
users:
  app:
    password: "a/b#c@d"
  feed:
    existingSecret: feed-login
workerDefaults:
  framework: none
  user: app
producer:
  image: {repository: my-producer, tag: "1"}
  user: feed
  command: [/producer]
  args: [--verbose]
consumer:
  image: {repository: my-consumer, tag: "1"}
  replicas: 3
  ports: [{name: metrics, containerPort: 9000}]
  readinessProbe:
    tcpSocket: {port: 9000}
