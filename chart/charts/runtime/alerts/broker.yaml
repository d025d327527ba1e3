# Broker alerts for RabbitMQ 4.3; docs/operations/alerts.md is the runbook. monitoring/prometheusrule.yaml
# fills in the $placeholders, and installs an alert only if the component in `to` is enabled.
# `unless on () $outage` keeps a symptom quiet while its cause has paged somebody. Silence an alert only with
# one that fires, never with its metric: each blip would restart `for`, and neither would fire.
- alert: RabbitMQBrokerMissing
  to: broker
  expr: |
    (count(rabbitmq_identity_info{$broker,rabbitmq_endpoint!="detailed"}) or vector(0)) < $replicas
    unless on () ALERTS{alertname="RabbitMQQuorumLost",$firing}
  for: 5m
  severity: warning
  summary: A broker is missing
  description: '{{ $value }} of $replicas brokers are reporting metrics.'
- alert: RabbitMQQuorumLost
  to: broker
  expr: (count(rabbitmq_identity_info{$broker,rabbitmq_endpoint!="detailed"}) or vector(0)) < $majority
  for: 2m
  severity: critical
  summary: The cluster has lost its quorum
  description: '{{ $value }} of $replicas brokers are reporting metrics, but quorum queues need $majority to accept or deliver messages.'
# Brokers also count a stopped peer as unreachable, so subtract the missing ones.
- alert: RabbitMQPeerUnreachable
  to: broker
  expr: |
    max by (pod) (rabbitmq_unreachable_cluster_peers_count{$broker} > 0)
    - scalar($replicas - count(rabbitmq_identity_info{$broker,rabbitmq_endpoint!="detailed"})) > 0
  for: 2m
  severity: critical
  summary: A broker cannot reach its peers
  description: '{{ $labels.pod }} cannot reach {{ $value }} of the running brokers.'
# An alarm often comes and goes. Without `keep_firing_for`, each return would page again.
- alert: RabbitMQMemoryAlarm
  to: broker
  expr: max by (pod) (rabbitmq_alarms_memory_used_watermark{$broker}) > 0
  for: 1m
  keep_firing_for: 10m
  severity: critical
  summary: A memory alarm is blocking publishers
  description: '{{ $labels.pod }} is above its memory watermark. All publishers in the cluster are blocked.'
- alert: RabbitMQDiskAlarm
  to: broker
  expr: max by (pod) (rabbitmq_alarms_free_disk_space_watermark{$broker}) > 0
  for: 1m
  keep_firing_for: 10m
  severity: critical
  summary: A disk alarm is blocking publishers
  description: '{{ $labels.pod }} is below its free disk space limit. All publishers in the cluster are blocked.'
- alert: RabbitMQMemoryHigh
  to: broker
  expr: |
    (
      100 * max by (pod) (rabbitmq_process_resident_memory_bytes{$broker} / rabbitmq_resident_memory_limit_bytes{$broker}) > $threshold
      or 100 * max by (pod) (max_over_time(rabbitmq_alarms_memory_used_watermark{$broker}[10m])) > 0
    ) unless on (pod) ALERTS{alertname="RabbitMQMemoryAlarm",$firing}
  for: 15m
  threshold: 85
  severity: warning
  summary: A broker is close to its memory watermark
  description: '{{ $labels.pod }} is using {{ printf "%.0f" $value }}% of the memory at which it blocks publishers.'
- alert: RabbitMQDiskFillsUp
  to: broker
  expr: |
    (
      min by (pod) (
        predict_linear(rabbitmq_disk_space_available_bytes{$broker}[6h], $threshold * 3600)
        - rabbitmq_disk_space_available_limit_bytes{$broker}
      ) < 0
      or max by (pod) (max_over_time(rabbitmq_alarms_free_disk_space_watermark{$broker}[10m])) > 0
    ) unless on (pod) ALERTS{alertname="RabbitMQDiskAlarm",$firing}
  for: 30m
  threshold: 24
  severity: warning
  summary: A broker's disk is filling up
  description: 'At the rate of the last 6 hours, {{ $labels.pod }} will block publishers within $threshold hours.'
- alert: RabbitMQFileDescriptorsHigh
  to: broker
  expr: 100 * max by (pod) (rabbitmq_process_open_fds{$broker} / rabbitmq_process_max_fds{$broker}) > $threshold
  for: 10m
  threshold: 80
  severity: warning
  summary: A broker is running out of file descriptors
  description: '{{ $labels.pod }} is using {{ printf "%.0f" $value }}% of its file descriptors. At the limit it rejects new connections.'
- alert: RabbitMQErlangProcessesHigh
  to: broker
  expr: 100 * max by (pod) (rabbitmq_erlang_processes_used{$broker} / rabbitmq_erlang_processes_limit{$broker}) > $threshold
  for: 10m
  threshold: 80
  severity: warning
  summary: A broker is running out of Erlang processes
  description: '{{ $labels.pod }} is using {{ printf "%.0f" $value }}% of its Erlang processes. Every connection, channel and queue needs some.'
- alert: RabbitMQMessagesUnroutable
  to: broker
  expr: sum(increase(rabbitmq_global_messages_unroutable_dropped_total{$broker}[10m])) > $threshold
  for: 0m
  threshold: 0
  severity: warning
  summary: Unroutable messages were dropped
  description: 'About {{ printf "%.0f" $value }} messages in the last 10 minutes matched no queue and were not published as mandatory.'
- alert: RabbitMQLoginsFail
  to: broker
  expr: sum by (protocol) (increase(rabbitmq_auth_attempts_failed_total{$broker}[10m])) > $threshold
  for: 0m
  threshold: 10
  severity: warning
  summary: Logins are failing
  description: 'About {{ printf "%.0f" $value }} logins over {{ $labels.protocol }} failed in the last 10 minutes.'
- alert: RabbitMQConnectionChurn
  to: broker
  expr: sum(rate(rabbitmq_connections_opened_total{$broker}[5m])) > $threshold
  for: 15m
  threshold: 5
  severity: warning
  summary: Connection churn is high
  description: 'Clients are opening {{ printf "%.1f" $value }} connections per second. They should reuse connections.'
- alert: RabbitMQVersionsDiffer
  to: broker
  expr: count(count by (rabbitmq_version) (rabbitmq_build_info{$broker})) > 1
  for: 1h
  severity: warning
  summary: An upgrade is incomplete
  description: 'The brokers are running {{ $value }} versions of RabbitMQ.'
# A stream reports every message that it keeps as ready.
- alert: RabbitMQQueueBacklog
  to: queues
  expr: |
    max by (vhost, queue) (
      $counts_messages_ready{$queues,queue!~"celery_delayed_.+|.+[.](dead|delay[.](5s|1m|10m|6h))"}
      unless on (vhost, queue) rabbitmq_detailed_queue_info{$queues,queue_type="rabbit_stream_queue"}
    ) > $threshold
  for: 15m
  threshold: 10000
  severity: warning
  summary: Messages are piling up in a queue
  description: '{{ $value }} messages are waiting in {{ $labels.queue }} (virtual host {{ $labels.vhost }}).'
- alert: RabbitMQQueueUnconsumed
  to: queues
  expr: |
    max by (vhost, queue) ($counts_messages_ready{$queues,queue!~"celery_delayed_.+|.+[.](dead|delay[.](5s|1m|10m|6h)|helm-test)"}) > 0
    and max by (vhost, queue) ($counts_consumers{$queues}) == 0
    unless on (vhost, queue) rabbitmq_detailed_queue_info{$queues,queue_type="rabbit_stream_queue"}
  for: 15m
  severity: warning
  summary: A queue has messages but no consumers
  description: '{{ $value }} messages are waiting in {{ $labels.queue }} (virtual host {{ $labels.vhost }}), which has no consumer.'
# `delivered_total` counts automatic acknowledgements. A job may take 30 minutes. RabbitMQ then cancels its consumer, whose
# absence must not restart the wait until RabbitMQQueueUnconsumed fires.
- alert: RabbitMQQueueStalled
  to: deliveries
  expr: |
    max by (vhost, queue) ($counts_messages{$queues} - $counts_messages_unacked{$queues}) > 0
    and on (vhost, queue) max_over_time($counts_consumers{$queues}[15m]) > 0
    unless on (vhost, queue) rate($counts_messages_acked_total{$queues}[5m]) > 0
    unless on (vhost, queue) rate($counts_messages_delivered_total{$queues}[5m]) > 0
    unless on (vhost, queue) rabbitmq_detailed_queue_info{$queues,queue_type="rabbit_stream_queue"}
  for: 35m
  severity: warning
  summary: A queue's consumers finish nothing
  description: '{{ $value }} messages are waiting in {{ $labels.queue }} (virtual host {{ $labels.vhost }}), but its consumers acknowledge none.'
- alert: RabbitMQDeadLetters
  to: queues
  expr: max by (vhost, queue) ($counts_messages{$queues,queue=~".+[.]dead"}) > $threshold
  for: 0m
  threshold: 0
  severity: warning
  summary: Messages were dead-lettered
  description: '{{ $value }} failed messages are waiting in {{ $labels.queue }} (virtual host {{ $labels.vhost }}).'
# RabbitMQ doesn't export `messages_dlx`, the messages that wait to be dead-lettered, so the reconciler does for the release's
# queues. Elsewhere, count those that are neither ready nor unacknowledged, unless a delayed retry would count too.
# In a busy queue, some messages are always on their way out. Their number then also falls, which `resets` detects.
# A worker counts a kept message once every 10 minutes, so a window of 15 minutes sees it 1.5 times on average.
- alert: RabbitMQMessagesStuck
  to: queues
  expr: |
    max by (vhost, queue, route) (
      rabbitmq_reconciler_stuck_messages{$reconciler}
      unless resets(rabbitmq_reconciler_stuck_messages{$reconciler}[5m]) > 0
    ) > $threshold
    or on (vhost, queue) max by (vhost, queue) (
      $counts_messages{$queues,queue!~$delayedRetryQueues} - $counts_messages_ready{$queues} - $counts_messages_unacked{$queues}
      unless resets(($counts_messages{$queues} - $counts_messages_ready{$queues} - $counts_messages_unacked{$queues})[5m:30s]) > 0
    ) > $threshold
    or on (queue) round(sum by (queue) (increase(workers_kept_total{$workers}[15m])) / 1.5) > $threshold
  for: 10m
  threshold: 0
  severity: warning
  summary: Delayed or dead messages cannot reach their queue
  description: '{{ $value }} messages cannot leave {{ $labels.queue }}{{ with $labels.vhost }} (virtual host {{ . }}){{ end }} for {{ or $labels.route "their next queue" }}. The next queue is missing, full or down.'
# The reconciler reaches any one broker in each pass, so take the earliest of the recent dates.
- alert: RabbitMQCertificateExpires
  to: reconciler
  expr: (min(min_over_time(rabbitmq_reconciler_certificate_expiry_timestamp_seconds{$reconciler}[5m])) - time()) / 86400 < $threshold
  for: 0m
  threshold: 7
  severity: warning
  summary: The broker's certificate or its CA expires
  description: 'It has {{ printf "%.1f" $value }} days left. After that, no client can connect, and no broker can rejoin.'
- alert: RabbitMQDrift
  to: reconciler
  expr: sum(rabbitmq_reconciler_drift{$reconciler}) > 0 unless on () $outage
  for: 10m
  severity: warning
  summary: The broker doesn't match the values
  description: 'The reconciler has {{ $value }} reasons why it cannot apply the values. Its log lists them.'
- alert: RabbitMQPolicyEdited
  to: reconciler
  expr: sum(rabbitmq_reconciler_unmanaged{$reconciler,reason="edited"}) > 0
  for: 10m
  severity: warning
  summary: A policy was edited by hand
  description: '{{ $value }} policies differ from the values. Run doctor.'
- alert: RabbitMQForgottenQueueGrows
  to: reconciler
  expr: |
    max by (vhost, queue) (rabbitmq_reconciler_forgotten_messages{$reconciler}) > 0
    and max by (vhost, queue) (delta(rabbitmq_reconciler_forgotten_messages{$reconciler}[1h])) > 0
  for: 10m
  severity: warning
  summary: A queue left the values, but still gets messages
  description: '{{ $labels.queue }} (virtual host {{ $labels.vhost }}) is still bound, and has grown to {{ $value }} messages. Run doctor.'
- alert: RabbitMQReconcilerPaused
  to: reconciler
  expr: max(rabbitmq_reconciler_paused{$reconciler}) > 0
  for: 10m
  severity: warning
  summary: The reconciler is paused
  description: Upgrades and password changes don't reach the broker until somebody resumes it.
- alert: RabbitMQReconcilerMissing
  to: reconciler
  expr: absent(rabbitmq_reconciler_drift{$reconciler})
  for: 10m
  severity: warning
  summary: The reconciler is missing
  description: Password changes don't reach the broker, and a broker that lost its data stays empty.
