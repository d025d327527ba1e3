{{- include "rabbitmq-workers.facts" . -}}
{{- with .Values.monitoring.dashboards }}
{{- if .enabled }}
{{- range $about := list "broker" "workers" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rabbitmq-workers.metadata" (merge
        (pick $.Values.monitoring.dashboards "labels" "annotations")
        (dict "root" $ "component" $about "suffix" "dashboard")) | nindent 2 }}
data:
  rabbitmq-workers-{{ $about }}.json: |
    {{- $.Subcharts.runtime.Files.Get (printf "dashboards/%s.json" $about) | trim | nindent 4 }}
{{- end }}
{{- end }}
{{- end }}
