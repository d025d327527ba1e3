{{/* Reports quantities with a wrong unit. Kubernetes accepts some, stops the old pod, and then can't run the new one. */}}
{{- define "rabbitmq-workers.checks.units" -}}
{{- $sections := pick .Values "reconciler" "workerDefaults" }}
{{- if .Values.broker.enabled }}{{ $_ := set $sections "broker" .Values.broker }}{{ end }}
{{- range .facts.workers }}{{ $_ := set $sections .path .own }}{{ end }}

{{- range $path, $section := $sections }}
{{- range $kind, $quantities := pick ($section.resources | default dict) "requests" "limits" }}
{{- range $name, $quantity := $quantities }}
{{- $text := include "rabbitmq-workers.text" $quantity }}
{{- $number := regexFind "^[0-9.]+" $text }}
{{- $amount := include "rabbitmq-workers.amount" $quantity | float64 }}
{{- if and (kindIs "string" $quantity) (not (regexMatch "[0-9.]([numkMGTPE]|[KMGTPE]i)?$" $text)) }}
- {{ $path }}.resources.{{ $kind }}.{{ $name }} is {{ $text }}, which has no unit of Kubernetes: write it like {{ eq $name "cpu" | ternary "500m or 2" "512Mi or 2Gi" }}
{{- else if and (eq $name "cpu") (ge $amount 100.0) (not (hasSuffix "m" $text)) }}
- {{ $path }}.resources.{{ $kind }}.cpu is {{ $text }}, which means {{ int64 $amount }} cores: for millicores, write {{ $number }}m
{{- else if and (has $name (list "memory" "ephemeral-storage")) (gt $amount 0.0) (lt $amount 1048576.0) }}
- {{ $path }}.resources.{{ $kind }}.{{ $name }} is {{ $text }}, which means {{ $amount }} bytes: write {{ $number }}Mi or {{ $number }}Gi
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
