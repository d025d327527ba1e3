global: {security: {allowInsecureImages: true}}
image: {registry: docker.io, repository: bitnamilegacy/rabbitmq, tag: 4.1.3-debian-12-r1, pullPolicy: IfNotPresent}
auth: {username: library, password: hush-password, erlangCookie: hush-cookie-0123456789, vhost: loans}
persistence: {enabled: true, size: 8Gi}
service: {type: ClusterIP, ports: {amqp: 5672, manager: 15672}}
