apiVersion: v1
kind: ConfigMap
metadata:
  name: orders-workers-dashboard
  annotations:
    example.com/owner: orders
    grafana_folder: Messaging
  labels:
    app.kubernetes.io/component: workers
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
  rabbitmq-workers-workers.json: |
    {
      "uid": "rabbitmq-workers-workers",
      "title": "RabbitMQ workers",
      "description": "Throughput, latency and failures of producers and consumers",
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
            "name": "job",
            "label": "Release",
            "type": "query",
            "datasource": {"type": "prometheus", "uid": "${datasource}"},
            "query": {"query": "label_values(workers_ready, job)", "refId": "job"},
            "definition": "label_values(workers_ready, job)",
            "refresh": 2,
            "sort": 1,
            "multi": false,
            "includeAll": false,
            "current": {}
          },
          {
            "name": "worker",
            "label": "Worker",
            "type": "query",
            "datasource": {"type": "prometheus", "uid": "${datasource}"},
            "query": {"query": "label_values(workers_ready{job=\"$job\"}, worker)", "refId": "worker"},
            "definition": "label_values(workers_ready{job=\"$job\"}, worker)",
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
          "title": "Pods ready",
          "description": "Pods that can publish or consume",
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
              "expr": "sum(workers_ready{job=\"$job\",worker=~\"$worker\"})",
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
          "title": "Pods not connected",
          "description": "Pods without a connection to the broker",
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
              "expr": "count(workers_connected{job=\"$job\",worker=~\"$worker\"} == 0) or vector(0)",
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
          "title": "Pods blocked",
          "description": "Pods blocked by a broker alarm",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 8, "y": 1, "w": 4, "h": 4},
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
              "expr": "sum(workers_blocked{job=\"$job\",worker=~\"$worker\"})",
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
          "title": "Confirmed",
          "description": "Messages confirmed by the broker",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 12, "y": 1, "w": 4, "h": 4},
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "color": {"mode": "thresholds"},
              "thresholds": {"mode": "absolute", "steps": [{"color": "text", "value": null}]}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(workers_confirmed_total{job=\"$job\",worker=~\"$worker\"}[$__rate_interval]))",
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
          "title": "Handled",
          "description": "Messages whose handler returned",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 16, "y": 1, "w": 4, "h": 4},
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "color": {"mode": "thresholds"},
              "thresholds": {"mode": "absolute", "steps": [{"color": "text", "value": null}]}
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(workers_consumed_total{job=\"$job\",worker=~\"$worker\",result=\"handled\"}[$__rate_interval]))",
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
          "title": "Not handled",
          "description": "Percentage of deliveries that failed or were rejected",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 20, "y": 1, "w": 4, "h": 4},
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0,
              "color": {"mode": "thresholds"},
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {"color": "green", "value": null},
                  {"color": "orange", "value": 0.01},
                  {"color": "red", "value": 0.05}
                ]
              }
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum(rate(workers_consumed_total{job=\"$job\",worker=~\"$worker\",result!=\"handled\"}[$__rate_interval])) / sum(rate(workers_consumed_total{job=\"$job\",worker=~\"$worker\"}[$__rate_interval]))",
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
          "title": "Producers",
          "collapsed": false,
          "gridPos": {"x": 0, "y": 5, "w": 24, "h": 1},
          "panels": []
        },
        {
          "id": 9,
          "type": "timeseries",
          "title": "Published and confirmed",
          "description": "A gap means that the broker is falling behind",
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
              "expr": "sum by (worker) (rate(workers_published_total{job=\"$job\",worker=~\"$worker\"}[$__rate_interval]))",
              "legendFormat": "{{worker}} published",
              "refId": "A",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum by (worker) (rate(workers_confirmed_total{job=\"$job\",worker=~\"$worker\"}[$__rate_interval]))",
              "legendFormat": "{{worker}} confirmed",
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
          "id": 10,
          "type": "timeseries",
          "title": "Publish retries",
          "description": "Republished after a failure, refused by the broker, or returned as unroutable",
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
              "expr": "sum by (worker) (rate(workers_republished_total{job=\"$job\",worker=~\"$worker\"}[$__rate_interval]))",
              "legendFormat": "{{worker}} republished",
              "refId": "A",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum by (worker) (rate(workers_nacked_total{job=\"$job\",worker=~\"$worker\"}[$__rate_interval]))",
              "legendFormat": "{{worker}} refused",
              "refId": "B",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "sum by (worker) (rate(workers_returned_total{job=\"$job\",worker=~\"$worker\"}[$__rate_interval]))",
              "legendFormat": "{{worker}} returned",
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
          "title": "Confirm latency",
          "description": "Median and 99th percentile, for the oldest message in each confirm",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 16, "y": 6, "w": 8, "h": 8},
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
              "expr": "histogram_quantile(0.5, sum by (worker, le) (rate(workers_confirm_seconds_bucket{job=\"$job\",worker=~\"$worker\"}[$__rate_interval])))",
              "legendFormat": "{{worker}} p50",
              "refId": "A",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "histogram_quantile(0.99, sum by (worker, le) (rate(workers_confirm_seconds_bucket{job=\"$job\",worker=~\"$worker\"}[$__rate_interval])))",
              "legendFormat": "{{worker}} p99",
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
          "type": "row",
          "title": "Consumers",
          "collapsed": false,
          "gridPos": {"x": 0, "y": 14, "w": 24, "h": 1},
          "panels": []
        },
        {
          "id": 13,
          "type": "timeseries",
          "title": "Consumed",
          "description": "Deliveries by result",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 0, "y": 15, "w": 8, "h": 8},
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
              "expr": "sum by (worker, result) (rate(workers_consumed_total{job=\"$job\",worker=~\"$worker\"}[$__rate_interval]))",
              "legendFormat": "{{worker}} {{result}}",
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
          "id": 14,
          "type": "timeseries",
          "title": "Handler duration",
          "description": "Median and 99th percentile",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 8, "y": 15, "w": 8, "h": 8},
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
              "expr": "histogram_quantile(0.5, sum by (worker, le) (rate(workers_handler_seconds_bucket{job=\"$job\",worker=~\"$worker\"}[$__rate_interval])))",
              "legendFormat": "{{worker}} p50",
              "refId": "A",
              "range": true
            },
            {
              "datasource": {"type": "prometheus", "uid": "${datasource}"},
              "expr": "histogram_quantile(0.99, sum by (worker, le) (rate(workers_handler_seconds_bucket{job=\"$job\",worker=~\"$worker\"}[$__rate_interval])))",
              "legendFormat": "{{worker}} p99",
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
          "type": "timeseries",
          "title": "Busy handlers",
          "description": "Average number of concurrent handlers",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 16, "y": 15, "w": 8, "h": 8},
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
              "expr": "sum by (worker) (rate(workers_handler_seconds_sum{job=\"$job\",worker=~\"$worker\"}[$__rate_interval]))",
              "legendFormat": "{{worker}}",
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
          "id": 16,
          "type": "timeseries",
          "title": "Redeliveries",
          "description": "After a failure, a lost connection or a restart",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 0, "y": 23, "w": 8, "h": 8},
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
              "expr": "sum by (worker) (rate(workers_redelivered_total{job=\"$job\",worker=~\"$worker\"}[$__rate_interval]))",
              "legendFormat": "{{worker}}",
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
          "title": "Late results",
          "description": "Handlers that finished after the connection closed, so the message is redelivered",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 8, "y": 23, "w": 8, "h": 8},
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
              "expr": "sum by (worker) (rate(workers_stale_acks_total{job=\"$job\",worker=~\"$worker\"}[$__rate_interval]))",
              "legendFormat": "{{worker}}",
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
          "title": "Dead letters",
          "description": "Messages that consumers gave up on. With annotated=false, the dead letter does not record its cause",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 16, "y": 23, "w": 8, "h": 8},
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
              "expr": "sum by (worker, annotated) (rate(workers_dead_lettered_total{job=\"$job\",worker=~\"$worker\"}[$__rate_interval]))",
              "legendFormat": "{{worker}} annotated={{annotated}}",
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
          "title": "Throttled pods",
          "description": "Pods that slow down first attempts, after ten failures in a row",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 0, "y": 31, "w": 8, "h": 8},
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
              "expr": "sum by (worker) (workers_throttled{job=\"$job\",worker=~\"$worker\"})",
              "legendFormat": "{{worker}}",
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
          "type": "row",
          "title": "Pods",
          "collapsed": false,
          "gridPos": {"x": 0, "y": 39, "w": 24, "h": 1},
          "panels": []
        },
        {
          "id": 19,
          "type": "timeseries",
          "title": "Ready",
          "description": "1 if the pod can publish or consume",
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
              "expr": "max by (pod) (workers_ready{job=\"$job\",worker=~\"$worker\"})",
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
          "id": 20,
          "type": "timeseries",
          "title": "Disconnects",
          "description": "By reason",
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
              "expr": "sum by (worker, reason) (rate(workers_disconnects_total{job=\"$job\",worker=~\"$worker\"}[$__rate_interval]))",
              "legendFormat": "{{worker}} {{reason}}",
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
          "id": 21,
          "type": "timeseries",
          "title": "CPU",
          "description": "CPU cores used by each pod",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 16, "y": 40, "w": 8, "h": 8},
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
              "expr": "sum by (pod) (rate(process_cpu_seconds_total{job=\"$job\",worker=~\"$worker\"}[$__rate_interval]))",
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
          "id": 22,
          "type": "timeseries",
          "title": "Memory",
          "description": "Resident memory of a pod",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "gridPos": {"x": 0, "y": 48, "w": 8, "h": 8},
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
              "expr": "max by (pod) (process_resident_memory_bytes{job=\"$job\",worker=~\"$worker\"})",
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
