# Only RabbitMQ, and a login for programs outside the release: see docs/getting-started/broker-only.md.
producer:
  enabled: false
consumer:
  enabled: false
users:
  app:
    permissions:
      /: {configure: .*, write: .*, read: .*}
