apiVersion: v1
kind: ConfigMap
metadata:
  name: orders-broker-dashboard
  annotations:
    example.com/owner: orders
    grafana_folder: Messaging
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    dashboards: main
    grafana_dashboard: '1'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
data:
  rabbitmq-workers-broker.json: |
    {
      "uid": "rabbitmq-workers-broker",
      "title": "RabbitMQ broker",
      "description": "Messages, queues and resource use of a RabbitMQ cluster",
      "tags": ["rabbitmq"],
      "schemaVersion": 39,
      "version": 1,
      "editable": true,
      "refresh": "30s",
      "timezone": "browser",
      "time": {"from": "now-1h", "to": "now"},
      "graphTooltip": 1,
      "annotations": {"list": []},
      "links": [],
      "templating": {
        "list": [
          {
            "name": "datasource",
            "label": "Data source",
            "type": "datasource",
            "query": "prometheus",
            "current": {}
          },
          {
            "name": "namespace",
            "label": "Namespace",
            "type": "query",
            "datasource": {"type": "prometheus", "uid": "${datasource}"},
            "query": {"query": "label_values(rabbitmq_identity_info, namespace)", "refId": "namespace"},
            "definition": "label_values(rabbitmq_identity_info, namespace)",
            "refresh": 2,
            "sort": 1,
            "multi": false,
            "includeAll": false,
            "current": {}
          },
          {
            "name": "service",
            "label": "Broker",
            "type": "query",
            "datasource": {"type": "prometheus", "uid": "${datasource}"},
            "query": {
              "query": "label_values(rabbitmq_identity_info{namespace=\"$namespace\"}, service)",
              "refId": "service"
            },
            "definition": "label_values(rabbitmq_identity_info{namespace=\"$namespace\"}, service)",
            "refresh": 2,
            "sort": 1,
            "multi": false,
            "includeAll": false,
            "current": {}
          },
          {
            "name": "queue",
            "label": "Queue",
            "type": "query",
            "datasource": {"type": "prometheus", "uid": "${datasource}"},
            "query": {
              "query": "label_values(rabbitmq_detailed_queue_messages{namespace=\"$namespace\",service=\"$service\"}, queue)",
              "refId": "queue"
            },
            "definition": "label_values(rabbitmq_detailed_queue_messages{namespace=\"$namespace\",service=\"$service\"}, queue)",
            "refresh": 2,
            "sort": 1,
            "multi": true,
            "includeAll": true,
            "current": {},
            "allValue": ".+"
          }
        ]
      },
      "panels": [
        {
          "id": 1,
          "type": "row",
          "title": "Overview",
          "collapsed": false,
          "gridPos": {"x": 0, "y": 0, "w": 24, "h": 1},
          "panels": []
        },
        {
          "id": 2,
          "type": "stat",
          "title": "Brokers",
          "description": "Brokers reporting metrics",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 0, "y": 1, "w": 4, "h": 4},
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "color": {"mode": "thresholds"},
              "thresholds": {
                "mode": "absolute",
                "steps": [{"color": "red", "value": null}, {"color": "green", "value": 1}]
              }
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "count(rabbitmq_identity_info{namespace=\"$namespace\",service=\"$service\",rabbitmq_endpoint=\"aggregated\"})",
              "legendFormat": "",
              "refId": "A",
              "range": true
            }
          ],
          "options": {"reduceOptions": {"calcs": ["lastNotNull"]}, "colorMode": "value", "graphMode": "area"}
        },
        {
          "id": 3,
          "type": "stat",
          "title": "Alarms",
          "description": "Brokers blocking publishers because of a memory or disk alarm",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 4, "y": 1, "w": 4, "h": 4},
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "color": {"mode": "thresholds"},
              "thresholds": {
                "mode": "absolute",
                "steps": [{"color": "green", "value": null}, {"color": "red", "value": 1}]
              }
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rabbitmq_alarms_memory_used_watermark{namespace=\"$namespace\",service=\"$service\"}) + sum(rabbitmq_alarms_free_disk_space_watermark{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "",
              "refId": "A",
              "range": true
            }
          ],
          "options": {"reduceOptions": {"calcs": ["lastNotNull"]}, "colorMode": "value", "graphMode": "area"}
        },
        {
          "id": 4,
          "type": "stat",
          "title": "Messages ready",
          "description": "Messages waiting for a consumer",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 8, "y": 1, "w": 4, "h": 4},
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "color": {"mode": "thresholds"},
              "thresholds": {"mode": "absolute", "steps": [{"color": "text", "value": null}]}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rabbitmq_queue_messages_ready{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "",
              "refId": "A",
              "range": true
            }
          ],
          "options": {"reduceOptions": {"calcs": ["lastNotNull"]}, "colorMode": "value", "graphMode": "area"}
        },
        {
          "id": 5,
          "type": "stat",
          "title": "Messages unacknowledged",
          "description": "Messages delivered but not yet acknowledged",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 12, "y": 1, "w": 4, "h": 4},
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "color": {"mode": "thresholds"},
              "thresholds": {"mode": "absolute", "steps": [{"color": "text", "value": null}]}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rabbitmq_queue_messages_unacked{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "",
              "refId": "A",
              "range": true
            }
          ],
          "options": {"reduceOptions": {"calcs": ["lastNotNull"]}, "colorMode": "value", "graphMode": "area"}
        },
        {
          "id": 6,
          "type": "stat",
          "title": "Dead letters",
          "description": "Messages in dead-letter queues",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 16, "y": 1, "w": 4, "h": 4},
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "color": {"mode": "thresholds"},
              "thresholds": {
                "mode": "absolute",
                "steps": [{"color": "green", "value": null}, {"color": "orange", "value": 1}]
              }
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(max by (vhost, queue) (rabbitmq_detailed_queue_messages{namespace=\"$namespace\",service=\"$service\",queue=~\".+[.]dead\"}))",
              "legendFormat": "",
              "refId": "A",
              "range": true
            }
          ],
          "options": {"reduceOptions": {"calcs": ["lastNotNull"]}, "colorMode": "value", "graphMode": "area"}
        },
        {
          "id": 7,
          "type": "stat",
          "title": "Connections",
          "description": "Connections of all protocols",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 20, "y": 1, "w": 4, "h": 4},
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "color": {"mode": "thresholds"},
              "thresholds": {"mode": "absolute", "steps": [{"color": "text", "value": null}]}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rabbitmq_connections{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "",
              "refId": "A",
              "range": true
            }
          ],
          "options": {"reduceOptions": {"calcs": ["lastNotNull"]}, "colorMode": "value", "graphMode": "area"}
        },
        {
          "id": 8,
          "type": "row",
          "title": "Messages",
          "collapsed": false,
          "gridPos": {"x": 0, "y": 5, "w": 24, "h": 1},
          "panels": []
        },
        {
          "id": 9,
          "type": "timeseries",
          "title": "In",
          "description": "Messages received, routed to a queue and confirmed",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 0, "y": 6, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(rabbitmq_global_messages_received_total{namespace=\"$namespace\",service=\"$service\"}[$__rate_interval]))",
              "legendFormat": "received",
              "refId": "A",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(rabbitmq_global_messages_routed_total{namespace=\"$namespace\",service=\"$service\"}[$__rate_interval]))",
              "legendFormat": "routed",
              "refId": "B",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(rabbitmq_global_messages_confirmed_total{namespace=\"$namespace\",service=\"$service\"}[$__rate_interval]))",
              "legendFormat": "confirmed",
              "refId": "C",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 10,
          "type": "timeseries",
          "title": "Out",
          "description": "Messages delivered, acknowledged and redelivered",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 8, "y": 6, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(rabbitmq_global_messages_delivered_total{namespace=\"$namespace\",service=\"$service\"}[$__rate_interval]))",
              "legendFormat": "delivered",
              "refId": "A",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(rabbitmq_global_messages_acknowledged_total{namespace=\"$namespace\",service=\"$service\"}[$__rate_interval]))",
              "legendFormat": "acknowledged",
              "refId": "B",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(rabbitmq_global_messages_redelivered_total{namespace=\"$namespace\",service=\"$service\"}[$__rate_interval]))",
              "legendFormat": "redelivered",
              "refId": "C",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 11,
          "type": "timeseries",
          "title": "Queued",
          "description": "Total across all queues",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 16, "y": 6, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {
                "lineWidth": 1,
                "fillOpacity": 10,
                "showPoints": "never",
                "spanNulls": false,
                "stacking": {"mode": "normal", "group": "A"}
              }
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rabbitmq_queue_messages_ready{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "ready",
              "refId": "A",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rabbitmq_queue_messages_unacked{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "unacknowledged",
              "refId": "B",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 12,
          "type": "timeseries",
          "title": "Unroutable",
          "description": "Messages that matched no queue: returned if mandatory, otherwise dropped",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 0, "y": 14, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(rabbitmq_global_messages_unroutable_dropped_total{namespace=\"$namespace\",service=\"$service\"}[$__rate_interval]))",
              "legendFormat": "dropped",
              "refId": "A",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(rabbitmq_global_messages_unroutable_returned_total{namespace=\"$namespace\",service=\"$service\"}[$__rate_interval]))",
              "legendFormat": "returned",
              "refId": "B",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 13,
          "type": "timeseries",
          "title": "Dead-lettered",
          "description": "Messages removed from a queue unhandled, by reason",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 8, "y": 14, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(rabbitmq_global_messages_dead_lettered_delivery_limit_total{namespace=\"$namespace\",service=\"$service\"}[$__rate_interval]))",
              "legendFormat": "delivery limit",
              "refId": "A",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(rabbitmq_global_messages_dead_lettered_expired_total{namespace=\"$namespace\",service=\"$service\"}[$__rate_interval]))",
              "legendFormat": "expired",
              "refId": "B",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(rabbitmq_global_messages_dead_lettered_maxlen_total{namespace=\"$namespace\",service=\"$service\"}[$__rate_interval]))",
              "legendFormat": "maxlen",
              "refId": "C",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(rabbitmq_global_messages_dead_lettered_rejected_total{namespace=\"$namespace\",service=\"$service\"}[$__rate_interval]))",
              "legendFormat": "rejected",
              "refId": "D",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 14,
          "type": "timeseries",
          "title": "Publishers and consumers",
          "description": "As reported by the brokers",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 16, "y": 14, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rabbitmq_global_publishers{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "publishers",
              "refId": "A",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rabbitmq_global_consumers{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "consumers",
              "refId": "B",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 15,
          "type": "row",
          "title": "Queues",
          "collapsed": false,
          "gridPos": {"x": 0, "y": 22, "w": 24, "h": 1},
          "panels": []
        },
        {
          "id": 16,
          "type": "timeseries",
          "title": "Ready, by queue",
          "description": "Messages waiting for a consumer",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 0, "y": 23, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "max by (vhost, queue) (rabbitmq_detailed_queue_messages_ready{namespace=\"$namespace\",service=\"$service\",queue=~\"$queue\"})",
              "legendFormat": "{{queue}}",
              "refId": "A",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 17,
          "type": "timeseries",
          "title": "Unacknowledged, by queue",
          "description": "Messages delivered but not yet acknowledged",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 8, "y": 23, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "max by (vhost, queue) (rabbitmq_detailed_queue_messages_unacked{namespace=\"$namespace\",service=\"$service\",queue=~\"$queue\"})",
              "legendFormat": "{{queue}}",
              "refId": "A",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 18,
          "type": "timeseries",
          "title": "Consumers, by queue",
          "description": "A queue without consumers keeps growing",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 16, "y": 23, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "max by (vhost, queue) (rabbitmq_detailed_queue_consumers{namespace=\"$namespace\",service=\"$service\",queue=~\"$queue\"})",
              "legendFormat": "{{queue}}",
              "refId": "A",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 19,
          "type": "row",
          "title": "Brokers",
          "collapsed": false,
          "gridPos": {"x": 0, "y": 31, "w": 24, "h": 1},
          "panels": []
        },
        {
          "id": 20,
          "type": "timeseries",
          "title": "Memory",
          "description": "Memory in use, and the watermark at which a broker blocks publishers",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 0, "y": 32, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "max by (pod) (rabbitmq_process_resident_memory_bytes{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "{{pod}}",
              "refId": "A",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "max(rabbitmq_resident_memory_limit_bytes{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "watermark",
              "refId": "B",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 21,
          "type": "timeseries",
          "title": "Free disk",
          "description": "Free space, and the limit at which a broker blocks publishers",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 8, "y": 32, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "max by (pod) (rabbitmq_disk_space_available_bytes{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "{{pod}}",
              "refId": "A",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "max(rabbitmq_disk_space_available_limit_bytes{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "limit",
              "refId": "B",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 22,
          "type": "timeseries",
          "title": "Commit latency",
          "description": "Time until a majority of brokers has written an entry to disk, for the slowest quorum queue",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 16, "y": 32, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "max by (pod) (rabbitmq_raft_max_commit_latency_seconds{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "{{pod}}",
              "refId": "A",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 23,
          "type": "timeseries",
          "title": "Connections, by broker",
          "description": "Uneven after a restart, because clients don't rebalance",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 0, "y": 40, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum by (pod) (rabbitmq_connections{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "{{pod}}",
              "refId": "A",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 24,
          "type": "timeseries",
          "title": "Connections opened and closed",
          "description": "High churn is expensive for the broker",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 8, "y": 40, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(rabbitmq_connections_opened_total{namespace=\"$namespace\",service=\"$service\"}[$__rate_interval]))",
              "legendFormat": "opened",
              "refId": "A",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(rabbitmq_connections_closed_total{namespace=\"$namespace\",service=\"$service\"}[$__rate_interval]))",
              "legendFormat": "closed",
              "refId": "B",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 25,
          "type": "timeseries",
          "title": "Logins",
          "description": "Failed logins, by protocol",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 16, "y": 40, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum by (protocol) (rate(rabbitmq_auth_attempts_failed_total{namespace=\"$namespace\",service=\"$service\"}[$__rate_interval]))",
              "legendFormat": "{{protocol}}",
              "refId": "A",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 26,
          "type": "timeseries",
          "title": "File descriptors",
          "description": "Percentage of the limit in use",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 0, "y": 48, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "max by (pod) (rabbitmq_process_open_fds{namespace=\"$namespace\",service=\"$service\"} / rabbitmq_process_max_fds{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "{{pod}}",
              "refId": "A",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 27,
          "type": "timeseries",
          "title": "Run queue",
          "description": "Erlang processes waiting to run. If this stays above 0, the broker needs more CPU",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 8, "y": 48, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "max by (pod) (rabbitmq_erlang_scheduler_run_queue{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "{{pod}}",
              "refId": "A",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        },
        {
          "id": 28,
          "type": "timeseries",
          "title": "Unreachable peers",
          "description": "Peers that each broker cannot reach",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 16, "y": 48, "w": 8, "h": 8},
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {"lineWidth": 1, "fillOpacity": 10, "showPoints": "never", "spanNulls": false}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "max by (pod) (rabbitmq_unreachable_cluster_peers_count{namespace=\"$namespace\",service=\"$service\"})",
              "legendFormat": "{{pod}}",
              "refId": "A",
              "range": true
            }
          ],
          "options": {
            "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
            "tooltip": {"mode": "multi", "sort": "desc"}
          }
        }
      ]
    }
