{{- include "rabbitmq-workers.facts" . -}}
{{- with .Values.monitoring.dashboards }}
{{- if .enabled }}
{{- range $about := list "broker" "workers" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $scope := dict "root" $ "component" $about "suffix" "dashboard" }}
  {{- $metadata := merge (pick $.Values.monitoring.dashboards "labels" "annotations") $scope }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
data:
  rabbitmq-workers-{{ $about }}.json: |
    {{- $.Subcharts.runtime.Files.Get (printf "dashboards/%s.json" $about) | trim | nindent 4 }}
{{- end }}
{{- end }}
{{- end }}
