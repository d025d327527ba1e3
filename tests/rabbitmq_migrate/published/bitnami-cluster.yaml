image: {registry: docker.io, repository: bitnamilegacy/rabbitmq, tag: 3.10.12-debian-11-r4}
auth: {username: ferry, existingPasswordSecret: login, existingSecretPasswordKey: rabbitmq-password}
replicaCount: 3
clustering: {enabled: true, rebalance: true}
persistence: {enabled: true, storageClass: disks, size: 8Gi}
metrics: {enabled: true}
