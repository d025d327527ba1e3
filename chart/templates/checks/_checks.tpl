{{/*
Runs the checks that the schema cannot express, and fails with all errors at once. Each check prints one line per error,
starting with a dash.
*/}}
{{- define "rabbitmq-workers.checks" -}}
{{- $about := list "names" "externalTls" "noBroker" "connection" "workers" "image" "codeFiles" "codeSize" "packageIndex" "monitoring" "network" -}}
{{- if .facts.isShared -}}
{{- $about = concat (without $about "noBroker") (list "sharedBroker" "topology") -}}
{{- else if .Values.broker.enabled -}}
{{- $about = list "names" "broker" "settings" "guest" "managementUsers" "existingSecret" "memory"
      "keptVolumes" "restore" "tls" "externalTls" "placement" "ports" "exposedPorts" "volumes" "nodeNames" "otherBroker"
      "topology" "connection" "workers" "image" "codeFiles" "codeSize" "packageIndex" "monitoring" "network" -}}
{{- end -}}
{{- $errors := "" -}}
{{- range $about }}{{ $errors = print $errors (include (printf "rabbitmq-workers.checks.%s" .) $) }}{{ end -}}
{{- if and $errors .facts.keptReplicas }}{{ $errors = printf "%s\n%s" $errors .facts.keptReplicas }}{{ end -}}
{{- /* Several workers may report the same shared value. */ -}}
{{- with trim $errors }}{{ fail (splitList "\n- " (print "\n" .) | uniq | join "\n- " | print "invalid values:") }}{{ end -}}
{{- end -}}

{{- define "rabbitmq-workers.checks.names" -}}
{{- if not (regexMatch "^[a-z]" .facts.fullname) }}
- the release name {{ .Release.Name | quote }} gives the Service name {{ .facts.broker | quote }}, which must begin with a letter: set fullnameOverride
{{- end }}
{{- $components := .facts.workers }}
{{- if .facts.hasReconciler }}
{{- $components = prepend $components (dict "path" "reconciler" "values" (merge (dict "resources" .facts.resources.reconciler) .Values.reconciler)) }}
{{- end }}
{{- if .Values.broker.enabled }}
{{- $components = prepend $components (dict "path" "broker" "values" (merge (dict "resources" .facts.resources.broker) .Values.broker)) }}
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

{{/* An external broker without a management login. */}}
{{- define "rabbitmq-workers.checks.noBroker" -}}
{{- $found := list }}
{{- range $key := list "vhosts" "exchanges" "policies" "users" }}
{{- if get $.Values $key }}{{ $found = append $found $key }}{{ end }}
{{- end }}
{{- range $name, $queue := .Values.queues }}
{{- range $key := include "rabbitmq-workers.queue.brokerKeys" $queue | fromJsonArray }}
{{- $found = append $found (printf "queues.%s.%s" $name $key) }}
{{- end }}
{{- end }}
{{- range .facts.workers }}{{ if .values.user }}{{ $found = append $found (printf "%s.user" .path) }}{{ end }}{{ end }}
{{- if .Values.externalBroker.management.url }}{{ $found = append $found "externalBroker.management.url" }}{{ end }}
{{- with $found }}
- {{ join ", " . }} {{ if eq (len .) 1 }}is{{ else }}are{{ end }} set, but broker.enabled is false and externalBroker.management.existingSecret is empty, so the chart declares nothing: name the Secret of a policymaker's login there; see docs/chart/shared-broker.md
{{- end }}
{{- end -}}

{{/* On an external broker, a release has one virtual host, and no say over users or other people's queues. */}}
{{- define "rabbitmq-workers.checks.sharedBroker" -}}
{{- $external := .Values.externalBroker }}
{{- $needed := concat (list "username" "password") (empty $external.management.url | ternary (list "url") list) }}
{{- include "rabbitmq-workers.checks.secretKeys" (dict
      "root" . "path" "externalBroker.management" "secret" $external.management.existingSecret "values" $external.management "needed" $needed) }}
{{- if not (or $external.url $external.existingSecret) }}
- externalBroker.management.existingSecret is set, but nothing names the virtual host: set externalBroker.url or externalBroker.existingSecret
{{- end }}

{{- $vhosts := empty .Values.vhosts | ternary list (list "vhosts") }}
{{- range $section, $entries := pick .Values "queues" "exchanges" }}
{{- range $name, $entry := $entries }}{{ if $entry.vhost }}{{ $vhosts = append $vhosts (printf "%s.%s.vhost" $section $name) }}{{ end }}{{ end }}
{{- end }}
{{- range .facts.workers }}{{ if .values.vhost }}{{ $vhosts = append $vhosts (printf "%s.vhost" .path) }}{{ end }}{{ end }}
{{- range $vhosts }}
- {{ . }} is set, but on an external broker a release has one virtual host, the one in the workers' URL: remove it
{{- end }}

{{- range $name, $_ := .Values.policies }}
- policies.{{ $name }} is set, but on an external broker its pattern could match other releases' queues: set limits in queues or queueDefaults
{{- end }}
{{- /* `workers values` prints permissions, and that must work on either kind of broker. */}}
{{- range $name, $user := .Values.users }}
{{- if or $user.tags (omit $user "tags" "permissions") }}
- users.{{ $name }} has more than permissions, but only the broker's owner can create users: ask for it there, and put a worker's login in its existingSecret
{{- end }}
{{- end }}
{{- end -}}
