apiVersion: v1
kind: Secret
metadata:
  name: release-name-rabbitmq-workers-broker-definitions
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '4.3.6'
    helm.sh/chart: rabbitmq-workers-0.2.0
stringData:
  policies.json: |
    {
      "policies": []
    }
  topology.json: |
    {
      "policies": [
        {
          "apply-to": "quorum_queues",
          "definition": {
            "delayed-retry-max": 300000,
            "delayed-retry-min": 10000,
            "delayed-retry-type": "failed",
            "delivery-limit": 25
          },
          "name": "test",
          "pattern": "^test$",
          "priority": 0,
          "vhost": "/"
        }
      ],
      "queues": [
        {
          "arguments": {
            "x-queue-type": "quorum"
          },
          "auto_delete": false,
          "durable": true,
          "name": "test",
          "vhost": "/"
        }
      ]
    }
  user-administrator.json: |
    {
      "permissions": [
        {
          "configure": ".*",
          "read": ".*",
          "user": "@username@",
          "vhost": "/",
          "write": ".*"
        }
      ],
      "users": [
        {
          "name": "@username@",
          "password": "@password@",
          "tags": [
            "administrator"
          ]
        }
      ],
      "vhosts": [
        {
          "name": "/"
        }
      ]
    }
  user-administrator.name: admin
  user-worker.json: |
    {
      "permissions": [
        {
          "configure": "^$",
          "read": ".*",
          "user": "@username@",
          "vhost": "/",
          "write": ".*"
        }
      ],
      "users": [
        {
          "name": "@username@",
          "password": "@password@",
          "tags": []
        }
      ],
      "vhosts": [
        {
          "name": "/"
        }
      ]
    }
  user-worker.name: worker
type: Opaque
