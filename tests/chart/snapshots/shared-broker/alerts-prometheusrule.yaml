apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: release-name-rabbitmq-workers-alerts
  labels:
    app.kubernetes.io/component: alerts
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  groups:
    - name: release-name-rabbitmq-workers-broker
      rules:
        - alert: RabbitMQQueueBacklog
          annotations:
            description: '{{ $value }} messages are waiting in {{ $labels.queue }} (virtual host {{ $labels.vhost }}).'
            runbook_url: 'docs/operations/alerts.md#rabbitmqqueuebacklog'
            summary: Messages are piling up in a queue
          expr: |-
            max by (vhost, queue) (
              rabbitmq_reconciler_queue_messages_ready{namespace="default",service="release-name-rabbitmq-workers-reconciler",queue!~"celery_delayed_.+|.+[.](dead|delay[.](5s|1m|10m|6h))"}
              unless on (vhost, queue) rabbitmq_detailed_queue_info{namespace="default",service="release-name-rabbitmq-workers-reconciler",queue_type="rabbit_stream_queue"}
            ) > 10000
          for: 15m
          labels:
            namespace: default
            release: release-name
            severity: warning
        - alert: RabbitMQQueueUnconsumed
          annotations:
            description: '{{ $value }} messages are waiting in {{ $labels.queue }} (virtual host {{ $labels.vhost }}), which has no consumer.'
            runbook_url: 'docs/operations/alerts.md#rabbitmqqueueunconsumed'
            summary: A queue has messages but no consumers
          expr: |-
            max by (vhost, queue) (rabbitmq_reconciler_queue_messages_ready{namespace="default",service="release-name-rabbitmq-workers-reconciler",queue!~"celery_delayed_.+|.+[.](dead|delay[.](5s|1m|10m|6h)|helm-test)"}) > 0
            and max by (vhost, queue) (rabbitmq_reconciler_queue_consumers{namespace="default",service="release-name-rabbitmq-workers-reconciler"}) == 0
            unless on (vhost, queue) rabbitmq_detailed_queue_info{namespace="default",service="release-name-rabbitmq-workers-reconciler",queue_type="rabbit_stream_queue"}
          for: 15m
          labels:
            namespace: default
            release: release-name
            severity: warning
        - alert: RabbitMQDeadLetters
          annotations:
            description: '{{ $value }} failed messages are waiting in {{ $labels.queue }} (virtual host {{ $labels.vhost }}).'
            runbook_url: 'docs/operations/alerts.md#rabbitmqdeadletters'
            summary: Messages were dead-lettered
          expr: 'max by (vhost, queue) (rabbitmq_reconciler_queue_messages{namespace="default",service="release-name-rabbitmq-workers-reconciler",queue=~".+[.]dead"}) > 0'
          for: 0m
          labels:
            namespace: default
            release: release-name
            severity: warning
        - alert: RabbitMQMessagesStuck
          annotations:
            description: '{{ $value }} messages cannot leave {{ $labels.queue }}{{ with $labels.vhost }} (virtual host {{ . }}){{ end }} for {{ or $labels.route "their next queue" }}. The next queue is missing, full or down.'
            runbook_url: 'docs/operations/alerts.md#rabbitmqmessagesstuck'
            summary: Delayed or dead messages cannot reach their queue
          expr: |-
            max by (vhost, queue, route) (
              rabbitmq_reconciler_stuck_messages{namespace="default",service="release-name-rabbitmq-workers-reconciler"}
              unless resets(rabbitmq_reconciler_stuck_messages{namespace="default",service="release-name-rabbitmq-workers-reconciler"}[5m]) > 0
            ) > 0
            or on (vhost, queue) max by (vhost, queue) (
              rabbitmq_reconciler_queue_messages{namespace="default",service="release-name-rabbitmq-workers-reconciler",queue!~""} - rabbitmq_reconciler_queue_messages_ready{namespace="default",service="release-name-rabbitmq-workers-reconciler"} - rabbitmq_reconciler_queue_messages_unacked{namespace="default",service="release-name-rabbitmq-workers-reconciler"}
              unless resets((rabbitmq_reconciler_queue_messages{namespace="default",service="release-name-rabbitmq-workers-reconciler"} - rabbitmq_reconciler_queue_messages_ready{namespace="default",service="release-name-rabbitmq-workers-reconciler"} - rabbitmq_reconciler_queue_messages_unacked{namespace="default",service="release-name-rabbitmq-workers-reconciler"})[5m:30s]) > 0
            ) > 0
            or on (queue) round(sum by (queue) (increase(workers_kept_total{job="default/release-name-rabbitmq-workers-workers"}[15m])) / 1.5) > 0
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
        - alert: RabbitMQCertificateExpires
          annotations:
            description: 'It has {{ printf "%.1f" $value }} days left. After that, no client can connect, and no broker can rejoin.'
            runbook_url: 'docs/operations/alerts.md#rabbitmqcertificateexpires'
            summary: 'The broker''s certificate or its CA expires'
          expr: '(min(min_over_time(rabbitmq_reconciler_certificate_expiry_timestamp_seconds{namespace="default",service="release-name-rabbitmq-workers-reconciler"}[5m])) - time()) / 86400 < 7'
          for: 0m
          labels:
            namespace: default
            release: release-name
            severity: warning
        - alert: RabbitMQDrift
          annotations:
            description: 'The reconciler has {{ $value }} reasons why it cannot apply the values. Its log lists them.'
            runbook_url: 'docs/operations/alerts.md#rabbitmqdrift'
            summary: 'The broker doesn''t match the values'
          expr: 'sum(rabbitmq_reconciler_drift{namespace="default",service="release-name-rabbitmq-workers-reconciler"}) > 0 unless on () ALERTS{alertname=~"RabbitMQ(QuorumLost|DiskAlarm|MemoryAlarm)",severity="critical",alertstate="firing",namespace="default",release="release-name"}'
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
        - alert: RabbitMQPolicyEdited
          annotations:
            description: '{{ $value }} policies differ from the values. Run doctor.'
            runbook_url: 'docs/operations/alerts.md#rabbitmqpolicyedited'
            summary: A policy was edited by hand
          expr: 'sum(rabbitmq_reconciler_unmanaged{namespace="default",service="release-name-rabbitmq-workers-reconciler",reason="edited"}) > 0'
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
        - alert: RabbitMQForgottenQueueGrows
          annotations:
            description: '{{ $labels.queue }} (virtual host {{ $labels.vhost }}) is still bound, and has grown to {{ $value }} messages. Run doctor.'
            runbook_url: 'docs/operations/alerts.md#rabbitmqforgottenqueuegrows'
            summary: A queue left the values, but still gets messages
          expr: |-
            max by (vhost, queue) (rabbitmq_reconciler_forgotten_messages{namespace="default",service="release-name-rabbitmq-workers-reconciler"}) > 0
            and max by (vhost, queue) (delta(rabbitmq_reconciler_forgotten_messages{namespace="default",service="release-name-rabbitmq-workers-reconciler"}[1h])) > 0
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
        - alert: RabbitMQReconcilerPaused
          annotations:
            description: 'Upgrades and password changes don''t reach the broker until somebody resumes it.'
            runbook_url: 'docs/operations/alerts.md#rabbitmqreconcilerpaused'
            summary: The reconciler is paused
          expr: 'max(rabbitmq_reconciler_paused{namespace="default",service="release-name-rabbitmq-workers-reconciler"}) > 0'
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
        - alert: RabbitMQReconcilerMissing
          annotations:
            description: 'Password changes don''t reach the broker, and a broker that lost its data stays empty.'
            runbook_url: 'docs/operations/alerts.md#rabbitmqreconcilermissing'
            summary: The reconciler is missing
          expr: 'absent(rabbitmq_reconciler_drift{namespace="default",service="release-name-rabbitmq-workers-reconciler"})'
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
    - name: release-name-rabbitmq-workers-workers
      rules:
        - alert: WorkersMissing
          annotations:
            description: 'No {{ $labels.worker }} pod is reporting metrics.'
            runbook_url: 'docs/operations/alerts.md#workersmissing'
            summary: A worker is missing
          expr: 'absent(workers_ready{job="default/release-name-rabbitmq-workers-workers",worker="consumer"})'
          for: 5m
          labels:
            namespace: default
            release: release-name
            severity: critical
        - alert: WorkersNotReady
          annotations:
            description: 'No {{ $labels.worker }} pod has a usable connection to the broker.'
            runbook_url: 'docs/operations/alerts.md#workersnotready'
            summary: A worker has no ready pods
          expr: 'max by (worker) (workers_ready{job="default/release-name-rabbitmq-workers-workers"}) == 0 unless on () ALERTS{alertname=~"RabbitMQ(QuorumLost|DiskAlarm|MemoryAlarm)",severity="critical",alertstate="firing",namespace="default",release="release-name"}'
          for: 5m
          labels:
            namespace: default
            release: release-name
            severity: critical
        - alert: WorkerNotReady
          annotations:
            description: '{{ $labels.pod }} is running but not ready.'
            runbook_url: 'docs/operations/alerts.md#workernotready'
            summary: A worker pod is not ready
          expr: 'workers_ready{job="default/release-name-rabbitmq-workers-workers"} == 0 unless on () ALERTS{alertname=~"RabbitMQ(QuorumLost|DiskAlarm|MemoryAlarm)",severity="critical",alertstate="firing",namespace="default",release="release-name"}'
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
        - alert: WorkerBlocked
          annotations:
            description: '{{ $labels.worker }} cannot publish until the memory or disk alarm clears.'
            runbook_url: 'docs/operations/alerts.md#workerblocked'
            summary: The broker is blocking a publisher
          expr: 'max by (worker) (workers_blocked{job="default/release-name-rabbitmq-workers-workers"}) > 0'
          for: 5m
          keep_firing_for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
        - alert: WorkerSessionsEnd
          annotations:
            description: 'A pod of {{ $labels.worker }} lost about {{ printf "%.0f" $value }} connections for {{ $labels.queue }} in 15 minutes. Reason: {{ $labels.reason }}.'
            runbook_url: 'docs/operations/alerts.md#workersessionsend'
            summary: A worker keeps losing its connection
          expr: 'max by (worker, queue, reason) (increase(workers_disconnects_total{job="default/release-name-rabbitmq-workers-workers"}[15m])) > 5'
          for: 0m
          labels:
            namespace: default
            release: release-name
            severity: warning
        - alert: ProducerUnconfirmed
          annotations:
            description: '{{ $labels.pod }} is publishing but has received no confirms for 5 minutes.'
            runbook_url: 'docs/operations/alerts.md#producerunconfirmed'
            summary: The broker is not confirming messages
          expr: |-
            sum by (worker, pod) (rate(workers_published_total{job="default/release-name-rabbitmq-workers-workers"}[5m])) > 0
            unless sum by (worker, pod) (rate(workers_confirmed_total{job="default/release-name-rabbitmq-workers-workers"}[5m])) > 0
            unless on () ALERTS{alertname=~"RabbitMQ(QuorumLost|DiskAlarm|MemoryAlarm)",severity="critical",alertstate="firing",namespace="default",release="release-name"}
          for: 5m
          labels:
            namespace: default
            release: release-name
            severity: critical
        - alert: ProducerReturned
          annotations:
            description: 'The broker returned about {{ printf "%.0f" $value }} messages to {{ $labels.worker }} in 10 minutes. A producer retries them, and a handler gets an error.'
            runbook_url: 'docs/operations/alerts.md#producerreturned'
            summary: Messages are unroutable
          expr: 'sum by (worker) (increase(workers_returned_total{job="default/release-name-rabbitmq-workers-workers"}[10m])) > 0'
          for: 0m
          labels:
            namespace: default
            release: release-name
            severity: warning
        - alert: ProducerRefused
          annotations:
            description: 'The broker rejected about {{ printf "%.0f" $value }} messages from {{ $labels.worker }} in 10 minutes. A producer retries them, and a handler gets an error.'
            runbook_url: 'docs/operations/alerts.md#producerrefused'
            summary: The broker is rejecting messages
          expr: 'sum by (worker) (increase(workers_nacked_total{job="default/release-name-rabbitmq-workers-workers"}[10m])) > 0'
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
        - alert: ProducerSourceEnded
          annotations:
            description: '{{ $labels.worker }} publishes nothing more, because its source has ended. For a source that ends, use kind: CronJob.'
            runbook_url: 'docs/operations/alerts.md#producersourceended'
            summary: 'A producer''s source has ended'
          expr: 'max by (worker) (workers_source_ended{job="default/release-name-rabbitmq-workers-workers"}) > 0'
          for: 0m
          labels:
            namespace: default
            release: release-name
            severity: warning
        - alert: ConsumerFails
          annotations:
            description: '{{ printf "%.0f" $value }}% of deliveries from {{ $labels.queue }} to {{ or $labels.handler "an unknown handler" }} in {{ $labels.worker }} are failing.'
            runbook_url: 'docs/operations/alerts.md#consumerfails'
            summary: Handlers are failing
          expr: |-
            100 * sum by (worker, queue, handler) (rate(workers_consumed_total{job="default/release-name-rabbitmq-workers-workers",result=~"failed|timeout|rejected"}[10m]))
            / sum by (worker, queue, handler) (rate(workers_consumed_total{job="default/release-name-rabbitmq-workers-workers"}[10m]))
            > 5
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
        - alert: ConsumerSlow
          annotations:
            description: 'The 99th percentile time of {{ $labels.handler }} in {{ $labels.worker }} on {{ $labels.queue }} is {{ printf "%.1f" $value }} s.'
            runbook_url: 'docs/operations/alerts.md#consumerslow'
            summary: Handlers are slow
          expr: 'histogram_quantile(0.99, sum by (worker, queue, handler, le) (rate(workers_handler_seconds_bucket{job="default/release-name-rabbitmq-workers-workers"}[10m]))) > 10'
          for: 15m
          labels:
            namespace: default
            release: release-name
            severity: warning
