{{- include "rabbitmq-workers.facts" . -}}
{{- $rule := .Values.monitoring.prometheusRule -}}
{{- if $rule.enabled -}}
{{- $broker := $rule.selectors.broker | default (printf "namespace=%q,service=%q" .Release.Namespace .facts.broker) -}}
{{- $workers := $rule.selectors.workers | default (printf "job=\"%s/%s-workers\"" .Release.Namespace .facts.fullname) -}}
{{- $reconciler := $rule.selectors.reconciler | default (printf "namespace=%q,service=\"%s-reconciler\"" .Release.Namespace .facts.fullname) -}}
{{- /* Detect missing workers, except Jobs and those that can scale to zero. */ -}}
{{- $absent := list -}}
{{- range .facts.frameworkWorkers -}}
  {{- if include "rabbitmq-workers.worker.alwaysRuns" . -}}
    {{- $absent = append $absent (printf "absent(workers_ready{%s,worker=%q})" $workers .component) -}}
  {{- end -}}
{{- end -}}
{{- $delayedRetry := list -}}
{{- range $name, $queue := .facts.queues -}}
  {{- $default := has $name $.facts.delayedRetryQueues | ternary "all" "disabled" -}}
  {{- if ne (dig "arguments" "x-delayed-retry-type" $default $queue | toString) "disabled" -}}
    {{- $delayedRetry = append $delayedRetry (regexQuoteMeta $name) -}}
  {{- end -}}
{{- end -}}
{{- $cronJobs := list -}}
{{- range $name, $_ := .Values.schedules -}}
  {{- $cronJobs = append $cronJobs (include "rabbitmq-workers.schedule.name" (list $ $name)) -}}
{{- end -}}
{{- /*
Only the owner of an external broker can scrape it. So on a shared broker, the queue alerts use the
counts that the reconciler exports.
*/ -}}
{{- $isReconcilerScraped := and .facts.hasReconciler (or .Values.monitoring.serviceMonitor.enabled $rule.selectors.reconciler) -}}
{{- $hasQueueMetrics := and .Values.broker.enabled .Values.monitoring.serviceMonitor.detailed.enabled -}}
{{- /* Alertmanager routes by labels, and merges alerts whose labels are equal. */ -}}
{{- $labels := merge (dict) $rule.alertLabels (dict "namespace" .Release.Namespace "release" .Release.Name) -}}
{{- $firing := printf `alertstate="firing",namespace=%q,release=%q` $labels.namespace $labels.release -}}
{{- /* Values for the $placeholders in charts/runtime/alerts. */ -}}
{{- $replicas := .facts.replicas -}}
{{- $placeholders := dict
      "broker" $broker
      "counts" (.facts.isShared | ternary "rabbitmq_reconciler_queue" "rabbitmq_detailed_queue")
      "queues" (.facts.isShared | ternary $reconciler $broker)
      "workers" $workers
      "reconciler" $reconciler
      "cronJobs" (printf "namespace=%q,cronjob=~%q" .Release.Namespace (join "|" $cronJobs))
      "firing" $firing
      "outage" (printf `ALERTS{alertname=~"RabbitMQ(QuorumLost|DiskAlarm|MemoryAlarm)",severity="critical",%s}` $firing)
      "replicas" (toString $replicas)
      "majority" (add1 (div $replicas 2) | toString)
      "delayedRetryQueues" (join "|" $delayedRetry | quote)
      "absentWorkers" (join " or " $absent) -}}
{{- /*
Which alerts apply to this release, by the `to` field of each alert. `queues` means that per-queue
metrics are scraped, and `deliveries` that they include acknowledgements.
*/ -}}
{{- $subjects := dict
      "broker" .Values.broker.enabled
      "queues" (.facts.isShared | ternary $isReconcilerScraped $hasQueueMetrics)
      "deliveries" (and $hasQueueMetrics (has "queue_delivery_metrics" .Values.monitoring.serviceMonitor.detailed.families))
      "reconciler" $isReconcilerScraped
      "workers" .facts.frameworkWorkers
      "schedules" $cronJobs
      "constant workers" $absent -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (pick $rule "labels" "annotations") (dict "root" $ "component" "alerts")) | nindent 2 }}
spec:
  groups:
    {{- range $about := list "broker" "workers" }}
    {{- $alerts := list }}
    {{- range $.Subcharts.runtime.Files.Get (printf "alerts/%s.yaml" $about) | fromYamlArray }}
      {{- if and (eq .alert "RabbitMQCertificateExpires") (eq $.Values.broker.tls.source "certManager") }}
        {{- /* Stay quiet until cert-manager has used half of its time for the renewal. */}}
        {{- $renewalDays := divf (include "rabbitmq-workers.seconds" $.Values.broker.tls.certManager.renewBefore) 86400 }}
        {{- $_ := set . "threshold" (divf $renewalDays 2 | minf .threshold) }}
      {{- end }}
      {{- $alert := mergeOverwrite . (get $rule.alerts .alert | default dict) }}
      {{- if and (dig "enabled" true $alert) (get $subjects .to) }}
        {{- $alerts = append $alerts $alert }}
      {{- end }}
    {{- end }}
    {{- if $alerts }}
    - name: {{ $.facts.fullname }}-{{ $about }}
      rules:
        {{- range $alert := $alerts }}
        {{- range $placeholder, $replacement := set $placeholders "threshold" (include "rabbitmq-workers.text" .threshold) }}
          {{- range $part, $text := pick $alert "expr" "summary" "description" }}
            {{- $_ := set $alert $part (trim $text | replace (print "$" $placeholder) $replacement) }}
          {{- end }}
        {{- end }}
        - alert: {{ .alert }}
          expr: {{ quote .expr }}
          for: {{ quote .for }}
          {{- with .keep_firing_for }}
          keep_firing_for: {{ quote . }}
          {{- end }}
          labels:
            {{- merge (dict "severity" .severity) $labels | toYaml | nindent 12 }}
          annotations:
            summary: {{ quote .summary }}
            description: {{ quote .description }}
            runbook_url: {{ printf "%s#%s" $rule.runbookUrl (lower .alert) | quote }}
        {{- end }}
    {{- end }}
    {{- end }}
    {{- with $rule.extraGroups }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
