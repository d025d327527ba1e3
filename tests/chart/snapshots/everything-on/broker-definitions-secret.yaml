apiVersion: v1
kind: Secret
metadata:
  name: orders-broker-definitions
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '4.3.6'
    helm.sh/chart: rabbitmq-workers-0.2.0
    team: orders
stringData:
  policies.json: |
    {
      "policies": []
    }
  topology.json: |
    {
      "bindings": [
        {
          "arguments": {},
          "destination": "orders.new.dead",
          "destination_type": "queue",
          "routing_key": "",
          "source": "orders.new.dead",
          "vhost": "/"
        },
        {
          "arguments": {},
          "destination": "orders.urgent.dead",
          "destination_type": "queue",
          "routing_key": "",
          "source": "orders.urgent.dead",
          "vhost": "/"
        }
      ],
      "exchanges": [
        {
          "arguments": {},
          "auto_delete": false,
          "durable": true,
          "internal": false,
          "name": "orders.new.dead",
          "type": "fanout",
          "vhost": "/"
        },
        {
          "arguments": {},
          "auto_delete": false,
          "durable": true,
          "internal": false,
          "name": "orders.urgent.dead",
          "type": "fanout",
          "vhost": "/"
        }
      ],
      "policies": [
        {
          "apply-to": "quorum_queues",
          "definition": {
            "delivery-limit": -1
          },
          "name": "orders.new.dead",
          "pattern": "^orders\\.new\\.dead$",
          "priority": 0,
          "vhost": "/"
        },
        {
          "apply-to": "quorum_queues",
          "definition": {
            "dead-letter-exchange": "orders.new.dead",
            "dead-letter-strategy": "at-least-once",
            "delayed-retry-max": 30000,
            "delayed-retry-min": 500,
            "delayed-retry-type": "all",
            "delivery-limit": 5,
            "overflow": "reject-publish"
          },
          "name": "orders.new",
          "pattern": "^orders\\.new$",
          "priority": 0,
          "vhost": "/"
        },
        {
          "apply-to": "quorum_queues",
          "definition": {
            "delivery-limit": -1
          },
          "name": "orders.urgent.dead",
          "pattern": "^orders\\.urgent\\.dead$",
          "priority": 0,
          "vhost": "/"
        },
        {
          "apply-to": "quorum_queues",
          "definition": {
            "dead-letter-exchange": "orders.urgent.dead",
            "dead-letter-strategy": "at-least-once",
            "delayed-retry-max": 30000,
            "delayed-retry-min": 500,
            "delayed-retry-type": "all",
            "delivery-limit": 10,
            "overflow": "reject-publish"
          },
          "name": "orders.urgent",
          "pattern": "^orders\\.urgent$",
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
          "name": "orders.new",
          "vhost": "/"
        },
        {
          "arguments": {
            "x-delivery-limit": -1,
            "x-queue-type": "quorum"
          },
          "auto_delete": false,
          "durable": true,
          "name": "orders.new.dead",
          "vhost": "/"
        },
        {
          "arguments": {
            "x-queue-type": "quorum"
          },
          "auto_delete": false,
          "durable": true,
          "name": "orders.new.helm-test",
          "vhost": "/"
        },
        {
          "arguments": {
            "x-queue-type": "quorum"
          },
          "auto_delete": false,
          "durable": true,
          "name": "orders.urgent",
          "vhost": "/"
        },
        {
          "arguments": {
            "x-delivery-limit": -1,
            "x-queue-type": "quorum"
          },
          "auto_delete": false,
          "durable": true,
          "name": "orders.urgent.dead",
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
  user-administrator.name: root@orders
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
  user-worker.name: worker@orders
type: Opaque
