apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: orders-alerts
  annotations:
    example.com/owner: watchers
  labels:
    app.kubernetes.io/component: alerts
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    prometheus: main
    team: orders
  namespace: default
spec:
  groups:
    - name: orders-broker
      rules:
        - alert: RabbitMQBrokerMissing
          annotations:
            description: '{{ $value }} of 5 brokers are reporting metrics.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqbrokermissing'
            summary: A broker is missing
          expr: |-
            (count(rabbitmq_identity_info{job="rabbitmq",rabbitmq_endpoint!="detailed"}) or vector(0)) < 5
            unless on () ALERTS{alertname="RabbitMQQuorumLost",alertstate="firing",namespace="default",release="release-name"}
          for: 5m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: RabbitMQQuorumLost
          annotations:
            description: '{{ $value }} of 5 brokers are reporting metrics, but quorum queues need 3 to accept or deliver messages.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqquorumlost'
            summary: The cluster has lost its quorum
          expr: '(count(rabbitmq_identity_info{job="rabbitmq",rabbitmq_endpoint!="detailed"}) or vector(0)) < 3'
          for: 2m
          labels:
            namespace: default
            release: release-name
            severity: critical
            team: orders
        - alert: RabbitMQPeerUnreachable
          annotations:
            description: '{{ $labels.pod }} cannot reach {{ $value }} of the running brokers.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqpeerunreachable'
            summary: A broker cannot reach its peers
          expr: |-
            max by (pod) (rabbitmq_unreachable_cluster_peers_count{job="rabbitmq"} > 0)
            - scalar(5 - count(rabbitmq_identity_info{job="rabbitmq",rabbitmq_endpoint!="detailed"})) > 0
          for: 2m
          labels:
            namespace: default
            release: release-name
            severity: critical
            team: orders
        - alert: RabbitMQMemoryAlarm
          annotations:
            description: '{{ $labels.pod }} is above its memory watermark. All publishers in the cluster are blocked.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqmemoryalarm'
            summary: A memory alarm is blocking publishers
          expr: 'max by (pod) (rabbitmq_alarms_memory_used_watermark{job="rabbitmq"}) > 0'
          for: 1m
          keep_firing_for: 10m
          labels:
            namespace: default
            release: release-name
            severity: critical
            team: orders
        - alert: RabbitMQDiskAlarm
          annotations:
            description: '{{ $labels.pod }} is below its free disk space limit. All publishers in the cluster are blocked.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqdiskalarm'
            summary: A disk alarm is blocking publishers
          expr: 'max by (pod) (rabbitmq_alarms_free_disk_space_watermark{job="rabbitmq"}) > 0'
          for: 1m
          keep_firing_for: 10m
          labels:
            namespace: default
            release: release-name
            severity: critical
            team: orders
        - alert: RabbitMQMemoryHigh
          annotations:
            description: '{{ $labels.pod }} is using {{ printf "%.0f" $value }}% of the memory at which it blocks publishers.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqmemoryhigh'
            summary: A broker is close to its memory watermark
          expr: |-
            (
              100 * max by (pod) (rabbitmq_process_resident_memory_bytes{job="rabbitmq"} / rabbitmq_resident_memory_limit_bytes{job="rabbitmq"}) > 85
              or 100 * max by (pod) (max_over_time(rabbitmq_alarms_memory_used_watermark{job="rabbitmq"}[10m])) > 0
            ) unless on (pod) ALERTS{alertname="RabbitMQMemoryAlarm",alertstate="firing",namespace="default",release="release-name"}
          for: 15m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: RabbitMQDiskFillsUp
          annotations:
            description: 'At the rate of the last 6 hours, {{ $labels.pod }} will block publishers within 24 hours.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqdiskfillsup'
            summary: 'A broker''s disk is filling up'
          expr: |-
            (
              min by (pod) (
                predict_linear(rabbitmq_disk_space_available_bytes{job="rabbitmq"}[6h], 24 * 3600)
                - rabbitmq_disk_space_available_limit_bytes{job="rabbitmq"}
              ) < 0
              or max by (pod) (max_over_time(rabbitmq_alarms_free_disk_space_watermark{job="rabbitmq"}[10m])) > 0
            ) unless on (pod) ALERTS{alertname="RabbitMQDiskAlarm",alertstate="firing",namespace="default",release="release-name"}
          for: 30m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: RabbitMQFileDescriptorsHigh
          annotations:
            description: '{{ $labels.pod }} is using {{ printf "%.0f" $value }}% of its file descriptors. At the limit it rejects new connections.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqfiledescriptorshigh'
            summary: A broker is running out of file descriptors
          expr: '100 * max by (pod) (rabbitmq_process_open_fds{job="rabbitmq"} / rabbitmq_process_max_fds{job="rabbitmq"}) > 80'
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: RabbitMQErlangProcessesHigh
          annotations:
            description: '{{ $labels.pod }} is using {{ printf "%.0f" $value }}% of its Erlang processes. Every connection, channel and queue needs some.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqerlangprocesseshigh'
            summary: A broker is running out of Erlang processes
          expr: '100 * max by (pod) (rabbitmq_erlang_processes_used{job="rabbitmq"} / rabbitmq_erlang_processes_limit{job="rabbitmq"}) > 80'
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: RabbitMQMessagesUnroutable
          annotations:
            description: 'About {{ printf "%.0f" $value }} messages in the last 10 minutes matched no queue and were not published as mandatory.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqmessagesunroutable'
            summary: Unroutable messages were dropped
          expr: 'sum(increase(rabbitmq_global_messages_unroutable_dropped_total{job="rabbitmq"}[10m])) > 0'
          for: 0m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: RabbitMQLoginsFail
          annotations:
            description: 'About {{ printf "%.0f" $value }} logins over {{ $labels.protocol }} failed in the last 10 minutes.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqloginsfail'
            summary: Logins are failing
          expr: 'sum by (protocol) (increase(rabbitmq_auth_attempts_failed_total{job="rabbitmq"}[10m])) > 10'
          for: 0m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: RabbitMQVersionsDiffer
          annotations:
            description: 'The brokers are running {{ $value }} versions of RabbitMQ.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqversionsdiffer'
            summary: An upgrade is incomplete
          expr: 'count(count by (rabbitmq_version) (rabbitmq_build_info{job="rabbitmq"})) > 1'
          for: 1h
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: RabbitMQQueueBacklog
          annotations:
            description: '{{ $value }} messages are waiting in {{ $labels.queue }} (virtual host {{ $labels.vhost }}).'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqqueuebacklog'
            summary: Messages are piling up in a queue
          expr: |-
            max by (vhost, queue) (
              rabbitmq_detailed_queue_messages_ready{job="rabbitmq",queue!~"celery_delayed_.+|.+[.](dead|delay[.](5s|1m|10m|6h))"}
              unless on (vhost, queue) rabbitmq_detailed_queue_info{job="rabbitmq",queue_type="rabbit_stream_queue"}
            ) > 250000
          for: 30m
          labels:
            namespace: default
            release: release-name
            severity: critical
            team: orders
        - alert: RabbitMQQueueUnconsumed
          annotations:
            description: '{{ $value }} messages are waiting in {{ $labels.queue }} (virtual host {{ $labels.vhost }}), which has no consumer.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqqueueunconsumed'
            summary: A queue has messages but no consumers
          expr: |-
            max by (vhost, queue) (rabbitmq_detailed_queue_messages_ready{job="rabbitmq",queue!~"celery_delayed_.+|.+[.](dead|delay[.](5s|1m|10m|6h)|helm-test)"}) > 0
            and max by (vhost, queue) (rabbitmq_detailed_queue_consumers{job="rabbitmq"}) == 0
            unless on (vhost, queue) rabbitmq_detailed_queue_info{job="rabbitmq",queue_type="rabbit_stream_queue"}
          for: 15m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: RabbitMQDeadLetters
          annotations:
            description: '{{ $value }} failed messages are waiting in {{ $labels.queue }} (virtual host {{ $labels.vhost }}).'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqdeadletters'
            summary: Messages were dead-lettered
          expr: 'max by (vhost, queue) (rabbitmq_detailed_queue_messages{job="rabbitmq",queue=~".+[.]dead"}) > 0'
          for: 0m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: RabbitMQMessagesStuck
          annotations:
            description: '{{ $value }} messages cannot leave {{ $labels.queue }}{{ with $labels.vhost }} (virtual host {{ . }}){{ end }} for {{ or $labels.route "their next queue" }}. The next queue is missing, full or down.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqmessagesstuck'
            summary: Delayed or dead messages cannot reach their queue
          expr: |-
            max by (vhost, queue, route) (
              rabbitmq_reconciler_stuck_messages{namespace="default",service="orders-reconciler"}
              unless resets(rabbitmq_reconciler_stuck_messages{namespace="default",service="orders-reconciler"}[5m]) > 0
            ) > 0
            or on (vhost, queue) max by (vhost, queue) (
              rabbitmq_detailed_queue_messages{job="rabbitmq",queue!~"orders\\.new"} - rabbitmq_detailed_queue_messages_ready{job="rabbitmq"} - rabbitmq_detailed_queue_messages_unacked{job="rabbitmq"}
              unless resets((rabbitmq_detailed_queue_messages{job="rabbitmq"} - rabbitmq_detailed_queue_messages_ready{job="rabbitmq"} - rabbitmq_detailed_queue_messages_unacked{job="rabbitmq"})[5m:30s]) > 0
            ) > 0
            or on (queue) round(sum by (queue) (increase(workers_kept_total{job="workers"}[15m])) / 1.5) > 0
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: RabbitMQCertificateExpires
          annotations:
            description: 'It has {{ printf "%.1f" $value }} days left. After that, no client can connect, and no broker can rejoin.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqcertificateexpires'
            summary: 'The broker''s certificate or its CA expires'
          expr: '(min(min_over_time(rabbitmq_reconciler_certificate_expiry_timestamp_seconds{namespace="default",service="orders-reconciler"}[5m])) - time()) / 86400 < 7'
          for: 0m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: RabbitMQDrift
          annotations:
            description: 'The reconciler has {{ $value }} reasons why it cannot apply the values. Its log lists them.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqdrift'
            summary: 'The broker doesn''t match the values'
          expr: 'sum(rabbitmq_reconciler_drift{namespace="default",service="orders-reconciler"}) > 0 unless on () ALERTS{alertname=~"RabbitMQ(QuorumLost|DiskAlarm|MemoryAlarm)",severity="critical",alertstate="firing",namespace="default",release="release-name"}'
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: RabbitMQPolicyEdited
          annotations:
            description: '{{ $value }} policies differ from the values. Run doctor.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqpolicyedited'
            summary: A policy was edited by hand
          expr: 'sum(rabbitmq_reconciler_unmanaged{namespace="default",service="orders-reconciler",reason="edited"}) > 0'
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: RabbitMQForgottenQueueGrows
          annotations:
            description: '{{ $labels.queue }} (virtual host {{ $labels.vhost }}) is still bound, and has grown to {{ $value }} messages. Run doctor.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqforgottenqueuegrows'
            summary: A queue left the values, but still gets messages
          expr: |-
            max by (vhost, queue) (rabbitmq_reconciler_forgotten_messages{namespace="default",service="orders-reconciler"}) > 0
            and max by (vhost, queue) (delta(rabbitmq_reconciler_forgotten_messages{namespace="default",service="orders-reconciler"}[1h])) > 0
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: RabbitMQReconcilerPaused
          annotations:
            description: 'Upgrades and password changes don''t reach the broker until somebody resumes it.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqreconcilerpaused'
            summary: The reconciler is paused
          expr: 'max(rabbitmq_reconciler_paused{namespace="default",service="orders-reconciler"}) > 0'
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: RabbitMQReconcilerMissing
          annotations:
            description: 'Password changes don''t reach the broker, and a broker that lost its data stays empty.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#rabbitmqreconcilermissing'
            summary: The reconciler is missing
          expr: 'absent(rabbitmq_reconciler_drift{namespace="default",service="orders-reconciler"})'
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
    - name: orders-workers
      rules:
        - alert: WorkersMissing
          annotations:
            description: 'No {{ $labels.worker }} pod is reporting metrics.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#workersmissing'
            summary: A worker is missing
          expr: 'absent(workers_ready{job="workers",worker="producer"}) or absent(workers_ready{job="workers",worker="consumer"})'
          for: 5m
          labels:
            namespace: default
            release: release-name
            severity: critical
            team: orders
        - alert: WorkersNotReady
          annotations:
            description: 'No {{ $labels.worker }} pod has a usable connection to the broker.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#workersnotready'
            summary: A worker has no ready pods
          expr: 'max by (worker) (workers_ready{job="workers"}) == 0 unless on () ALERTS{alertname=~"RabbitMQ(QuorumLost|DiskAlarm|MemoryAlarm)",severity="critical",alertstate="firing",namespace="default",release="release-name"}'
          for: 5m
          labels:
            namespace: default
            release: release-name
            severity: critical
            team: orders
        - alert: WorkerNotReady
          annotations:
            description: '{{ $labels.pod }} is running but not ready.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#workernotready'
            summary: A worker pod is not ready
          expr: 'workers_ready{job="workers"} == 0 unless on () ALERTS{alertname=~"RabbitMQ(QuorumLost|DiskAlarm|MemoryAlarm)",severity="critical",alertstate="firing",namespace="default",release="release-name"}'
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: WorkerBlocked
          annotations:
            description: '{{ $labels.worker }} cannot publish until the memory or disk alarm clears.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#workerblocked'
            summary: The broker is blocking a publisher
          expr: 'max by (worker) (workers_blocked{job="workers"}) > 0'
          for: 5m
          keep_firing_for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: WorkerSessionsEnd
          annotations:
            description: 'A pod of {{ $labels.worker }} lost about {{ printf "%.0f" $value }} connections for {{ $labels.queue }} in 15 minutes. Reason: {{ $labels.reason }}.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#workersessionsend'
            summary: A worker keeps losing its connection
          expr: 'max by (worker, queue, reason) (increase(workers_disconnects_total{job="workers"}[15m])) > 5'
          for: 0m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: ProducerUnconfirmed
          annotations:
            description: '{{ $labels.pod }} is publishing but has received no confirms for 5 minutes.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#producerunconfirmed'
            summary: The broker is not confirming messages
          expr: |-
            sum by (worker, pod) (rate(workers_published_total{job="workers"}[5m])) > 0
            unless sum by (worker, pod) (rate(workers_confirmed_total{job="workers"}[5m])) > 0
            unless on () ALERTS{alertname=~"RabbitMQ(QuorumLost|DiskAlarm|MemoryAlarm)",severity="critical",alertstate="firing",namespace="default",release="release-name"}
          for: 5m
          labels:
            namespace: default
            release: release-name
            severity: critical
            team: orders
        - alert: ProducerReturned
          annotations:
            description: 'The broker returned about {{ printf "%.0f" $value }} messages to {{ $labels.worker }} in 10 minutes. A producer retries them, and a handler gets an error.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#producerreturned'
            summary: Messages are unroutable
          expr: 'sum by (worker) (increase(workers_returned_total{job="workers"}[10m])) > 0'
          for: 0m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: ProducerRefused
          annotations:
            description: 'The broker rejected about {{ printf "%.0f" $value }} messages from {{ $labels.worker }} in 10 minutes. A producer retries them, and a handler gets an error.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#producerrefused'
            summary: The broker is rejecting messages
          expr: 'sum by (worker) (increase(workers_nacked_total{job="workers"}[10m])) > 0'
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: ProducerSourceEnded
          annotations:
            description: '{{ $labels.worker }} publishes nothing more, because its source has ended. For a source that ends, use kind: CronJob.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#producersourceended'
            summary: 'A producer''s source has ended'
          expr: 'max by (worker) (workers_source_ended{job="workers"}) > 0'
          for: 0m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: ConsumerFails
          annotations:
            description: '{{ printf "%.0f" $value }}% of deliveries from {{ $labels.queue }} to {{ or $labels.handler "an unknown handler" }} in {{ $labels.worker }} are failing.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#consumerfails'
            summary: Handlers are failing
          expr: |-
            100 * sum by (worker, queue, handler) (rate(workers_consumed_total{job="workers",result=~"failed|timeout|rejected"}[10m]))
            / sum by (worker, queue, handler) (rate(workers_consumed_total{job="workers"}[10m]))
            > 5
          for: 10m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
        - alert: ConsumerSlow
          annotations:
            description: 'The 99th percentile time of {{ $labels.handler }} in {{ $labels.worker }} on {{ $labels.queue }} is {{ printf "%.1f" $value }} s.'
            runbook_url: 'https://runbooks.example.com/rabbitmq#consumerslow'
            summary: Handlers are slow
          expr: 'histogram_quantile(0.99, sum by (worker, queue, handler, le) (rate(workers_handler_seconds_bucket{job="workers"}[10m]))) > 10'
          for: 15m
          labels:
            namespace: default
            release: release-name
            severity: warning
            team: orders
    - name: orders
      rules:
        - expr: 'sum(rate(workers_confirmed_total[5m]))'
          record: orders:confirmed:rate5m
