apiVersion: v2
name: rabbitmq-workers
description: RabbitMQ, producers and consumers in one release, with at-least-once delivery
type: application
version: 0.8.0
# The RabbitMQ release; the broker's image tag follows it.
appVersion: "4.3.9"
# The -0 allows vendor suffixes, as in 1.33.4-gke.1.
kubeVersion: ">=1.29.0-0"
# Original artwork: a queue between two arrows.
icon: data:image/svg+xml;base64,PHN2ZyB4bWxucz0iaHR0cDovL3d3dy53My5vcmcvMjAwMC9zdmciIHZpZXdCb3g9IjAgMCA2NCA2NCI+PHJlY3Qgd2lkdGg9IjY0IiBoZWlnaHQ9IjY0IiByeD0iMTIiIGZpbGw9IiMxZjJhNDQiLz48ZyBmaWxsPSJub25lIiBzdHJva2U9IiNmZjhhM2QiIHN0cm9rZS13aWR0aD0iNCIgc3Ryb2tlLWxpbmVjYXA9InJvdW5kIj48cGF0aCBkPSJNOCAzMmgxMk00NCAzMmgxMiIvPjxwYXRoIGQ9Im0xNSAyNyA1IDUtNSA1TTUxIDI3bDUgNS01IDUiLz48L2c+PGcgZmlsbD0iI2ZmOGEzZCI+PHJlY3QgeD0iMjQiIHk9IjE3IiB3aWR0aD0iMTYiIGhlaWdodD0iNiIgcng9IjIiLz48cmVjdCB4PSIyNCIgeT0iMjkiIHdpZHRoPSIxNiIgaGVpZ2h0PSI2IiByeD0iMiIvPjxyZWN0IHg9IjI0IiB5PSI0MSIgd2lkdGg9IjE2IiBoZWlnaHQ9IjYiIHJ4PSIyIi8+PC9nPjwvc3ZnPg==
maintainers:
  - name: The maintainers of rabbitmq-workers
keywords: [rabbitmq, amqp, messaging, queue, worker, producer, consumer]
# It is in charts/runtime, so there is nothing to download.
dependencies:
  - name: runtime
    version: 0.0.0
annotations:
  artifacthub.io/category: streaming-messaging
  artifacthub.io/license: Apache-2.0
  # This version's changes to the chart. CHANGELOG.md has the rest.
  artifacthub.io/changes: |
    - {kind: security, description: "The default RabbitMQ is 4.3.9, so the upgrade restarts the brokers"}
    - {kind: security, description: "Code that you ship in the values is in a Secret, and no longer in a ConfigMap"}
    - {kind: added, description: "A Python worker of the kind CronJob can run a command, such as a migration"}
    - {kind: changed, description: "A queue's own values win over an entry of policies"}
    - {kind: changed, description: "An upgrade that drops a queue's bindings without stating {} is refused"}
    - {kind: removed, description: "Worker images with a library before 0.7.0 or a Python before 3.15 are no longer supported"}
    - {kind: fixed, description: "Celery before 5.7 can consume quorum queues on RabbitMQ 4.1 and 4.2"}
  artifacthub.io/images: |
    - name: rabbitmq
      image: docker.io/library/rabbitmq:4.3.9-management
    - name: python
      image: docker.io/library/python:3.15.3-slim
  artifacthub.io/links: |
    - name: RabbitMQ
      url: https://www.rabbitmq.com
  artifacthub.io/recommendations: |
    - url: https://artifacthub.io/packages/helm/kedacore/keda
    - url: https://artifacthub.io/packages/helm/cert-manager/cert-manager
    - url: https://artifacthub.io/packages/helm/prometheus-community/kube-prometheus-stack
