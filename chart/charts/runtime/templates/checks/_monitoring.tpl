{{/* Reports a monitor that the Prometheus Operator would ignore, and changes to alerts that have no effect. */}}
{{- define "rabbitmq-workers.checks.monitoring" -}}
  {{- $monitoring := .Values.monitoring -}}
  {{- range $kind, $monitor := pick $monitoring "serviceMonitor" "podMonitor" }}
    {{- $timeout := include "rabbitmq-workers.seconds" .scrapeTimeout | int }}
    {{- $interval := include "rabbitmq-workers.seconds" .interval | int }}
    {{- if and .enabled (gt $timeout $interval) }}
      - monitoring.{{ $kind }}.scrapeTimeout is {{ .scrapeTimeout }}, more than
        monitoring.{{ $kind }}.interval, {{ .interval }}: the operator would ignore the monitor.
        Lower the timeout
    {{- end }}
  {{- end }}

  {{- with $monitoring.prometheusRule.alerts }}
    {{- $known := dict }}
    {{- range list "broker" "workers" }}
      {{- range $.Subcharts.runtime.Files.Get (printf "alerts/%s.yaml" .) | fromYamlArray }}
        {{- $_ := set $known .alert . }}
      {{- end }}
    {{- end }}

    {{- range $name, $changes := . }}
      {{- if not (hasKey $known $name) }}
        - monitoring.prometheusRule.alerts.{{ $name }} is not a known alert: use one of
          {{ keys $known | sortAlpha | join ", " }}
      {{- else if and (hasKey $changes "threshold") (not (hasKey (get $known $name) "threshold")) }}
        - monitoring.prometheusRule.alerts.{{ $name }}.threshold is
          {{ include "rabbitmq-workers.text" $changes.threshold }}, but that alert has no threshold:
          remove it
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Converts a duration such as 30s or 1h30m to seconds. */}}
{{- define "rabbitmq-workers.seconds" -}}
  {{- toDate "2006-01-02Z07" "1970-01-01Z" | dateModify . | unixEpoch -}}
{{- end -}}
