# Only RabbitMQ, and a user for programs outside the release: see docs/getting-started/broker-only.md.
producer:
  enabled: false
consumer:
  enabled: false
users:
  app:
    permissions:
      /: {configure: .*, write: .*, read: .*}
