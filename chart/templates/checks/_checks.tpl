{{/*
Runs the checks that the schema cannot express, and fails with all errors at once. Each check prints one line per error,
starting with a dash.
*/}}
{{- define "rabbitmq-workers.checks" -}}
{{- $about := list "names" "externalTls" "noBroker" "connection" "workers" "image" "codeFiles" "codeSize" "packageIndex" "monitoring" "network" -}}
{{- if .Values.broker.enabled -}}
{{- $about = list "names" "broker" "settings" "guest" "managementUsers" "existingSecret" "memory"
      "keptVolumes" "restore" "tls" "externalTls" "placement" "ports" "exposedPorts" "volumes" "nodeNames" "otherBroker"
      "topology" "connection" "workers" "image" "codeFiles" "codeSize" "packageIndex" "monitoring" "network" -}}
{{- end -}}
{{- $errors := "" -}}
{{- range $about }}{{ $errors = print $errors (include (printf "rabbitmq-workers.checks.%s" .) $) }}{{ end -}}
{{- if and $errors .facts.keptReplicas }}{{ $errors = printf "%s\n%s" $errors .facts.keptReplicas }}{{ end -}}
{{- with trim $errors }}{{ fail (printf "invalid values:\n%s" .) }}{{ end -}}
{{- end -}}

{{- define "rabbitmq-workers.checks.names" -}}
{{- if not (regexMatch "^[a-z]" .facts.fullname) }}
- the release name {{ .Release.Name | quote }} gives the Service name {{ .facts.broker | quote }}, which must begin with a letter: set fullnameOverride
{{- end }}
{{- $components := .facts.workers }}
{{- if .Values.broker.enabled }}
{{- $components = prepend $components (dict "path" "reconciler" "values" .Values.reconciler) }}
{{- $components = prepend $components (dict "path" "broker" "values" .Values.broker) }}
{{- end }}
{{- $accounts := dict }}
{{- range $components }}
{{- $path := .path }}
{{- with .values }}
{{- /* The schema could check this, but Helm's error would not include the path. */}}
{{- range $name, $_ := .env }}
{{- if not (regexMatch "^[A-Za-z_][A-Za-z0-9_]*$" $name) }}
- {{ $path }}.env has {{ quote $name }}, which is not a valid variable name: use letters, digits and underscores, and do not start with a digit
{{- end }}
{{- end }}
{{- include "rabbitmq-workers.checks.resources" (dict "path" $path "resources" .resources) }}
{{- include "rabbitmq-workers.checks.labels" (dict "path" (printf "%s.podLabels" $path) "labels" .podLabels) }}
{{- with .serviceAccount }}
{{- if and .create .name }}
{{- $name := .name }}
{{- with get $accounts $name }}
- {{ . }}.serviceAccount.name and {{ $path }}.serviceAccount.name are both {{ quote $name }}, and both would be created: set serviceAccount.create to false in one of them
{{- end }}
{{- $_ := set $accounts $name $path }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- include "rabbitmq-workers.checks.labels" (dict "path" "commonLabels" "labels" .Values.commonLabels) }}
{{- if .Values.broker.enabled }}
{{- include "rabbitmq-workers.checks.labels" (dict "path" "broker.persistence.labels" "labels" .Values.broker.persistence.labels) }}
{{- end }}
{{- range $kind := list "serviceMonitor" "podMonitor" "prometheusRule" "dashboards" }}
{{- $labels := (get $.Values.monitoring $kind).labels }}
{{- include "rabbitmq-workers.checks.labels" (dict "path" (printf "monitoring.%s.labels" $kind) "labels" $labels) }}
{{- end }}
{{- end -}}

{{/* Usage: dict "path" COMPONENT_PATH "resources" MAP */}}
{{- define "rabbitmq-workers.checks.resources" -}}
{{- $path := .path }}
{{- $resources := .resources | default dict }}
{{- range $kind := list "requests" "limits" }}
{{- range $name, $quantity := get $resources $kind | default dict }}
{{- if not (or (kindIs "invalid" $quantity) (include "rabbitmq-workers.isQuantity" $quantity)) }}
- {{ $path }}.resources.{{ $kind }}.{{ $name }} is {{ include "rabbitmq-workers.text" $quantity | quote }}, which is not a quantity: use a value such as 256Mi, 1.5Gi, 0.5 or 100m
{{- end }}
{{- end }}
{{- end }}
{{- range $name, $limit := $resources.limits }}
{{- $request := get ($resources.requests | default dict) $name }}
{{- with include "rabbitmq-workers.amount" $limit }}
{{- if gt (include "rabbitmq-workers.amount" $request | float64) (float64 .) }}
- {{ $path }}.resources.requests.{{ $name }} is {{ $request }}, above {{ $path }}.resources.limits.{{ $name }}, {{ $limit }}: lower the request or raise the limit
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
Reports invalid label values, and labels that the chart's selectors use. Others, such as part-of, may be overridden.
Usage: dict "path" PATH "labels" MAP
*/}}
{{- define "rabbitmq-workers.checks.labels" -}}
{{- range $name, $value := .labels -}}
{{- if or (gt (len $value) 63) (not (regexMatch "^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$" $value)) }}
- {{ $.path }} has {{ $name }} as {{ quote $value }}: use at most 63 letters, digits, dashes, dots and underscores, starting and ending with a letter or digit
{{- else if regexMatch "^app\\.kubernetes\\.io/(name|instance|component)$" $name }}
- {{ $.path }} has {{ $name }}, which the chart's selectors use: remove it{{ if hasSuffix "/name" $name }}, or set nameOverride{{ end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Prints "true" for a valid Kubernetes quantity. Usage: SCALAR */}}
{{- define "rabbitmq-workers.isQuantity" -}}
{{- $form := "^([0-9]+(\\.[0-9]*)?|\\.[0-9]+)([eE][-+]?[0-9]+|[numkMGTPE]|[KMGTPE]i)?$" -}}
{{- if regexMatch $form (include "rabbitmq-workers.text" .) }}true{{ end -}}
{{- end -}}

{{/*
`helm install --wait` would time out before it prints the notes, so a missing image is an error on a real cluster.
`helm lint` and `helm template` still succeed.
*/}}
{{- define "rabbitmq-workers.checks.image" -}}
{{- with include "rabbitmq-workers.missingImage" . }}
{{- if include "rabbitmq-workers.lookup.hasCluster" $ }}
- {{ . }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.noBroker" -}}
{{- range $key := list "vhosts" "exchanges" "policies" "users" }}
{{- if get $.Values $key }}
- {{ $key }} is set, but broker.enabled is false: remove it and declare these on the external broker yourself
{{- end }}
{{- end }}
{{- range $name, $queue := .Values.queues }}
{{- range $key := include "rabbitmq-workers.queue.brokerKeys" $queue | fromJsonArray }}
- queues.{{ $name }}.{{ $key }} is set, but broker.enabled is false: remove it and declare the queue on the external broker yourself
{{- end }}
{{- end }}
{{- end -}}
