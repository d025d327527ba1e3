{{/*
Reports quantities with a wrong unit. Kubernetes accepts some, stops the old pod, and then can't run
the new one.
*/}}
{{- define "rabbitmq-workers.checks.units" -}}
  {{- $sections := pick .Values "reconciler" "workerDefaults" }}
  {{- if .Values.broker.enabled }}
    {{- $_ := set $sections "broker" .Values.broker }}
  {{- end }}
  {{- range .facts.workers }}
    {{- $_ := set $sections .path .overrides }}
  {{- end }}

  {{- range $path, $section := $sections }}
    {{- range $kind, $quantities := pick ($section.resources | default dict) "requests" "limits" }}
      {{- range $name, $quantity := $quantities }}
        {{- $text := include "rabbitmq-workers.text" $quantity }}
        {{- $number := regexFind "^[0-9.]+" $text }}
        {{- $amount := include "rabbitmq-workers.amount" $quantity | float64 }}
        {{- $hasKnownUnit := regexMatch "[0-9.]([numkMGTPE]|[KMGTPE]i)?$" $text }}
        {{- $isInBytes := has $name (list "memory" "ephemeral-storage") }}

        {{- if and (kindIs "string" $quantity) (not $hasKnownUnit) }}
          - {{ $path }}.resources.{{ $kind }}.{{ $name }} is {{ $text }}, which has no unit of
            Kubernetes: write it like {{ eq $name "cpu" | ternary "500m or 2" "512Mi or 2Gi" }}
        {{- else if and (eq $name "cpu") (ge $amount 100.0) (not (hasSuffix "m" $text)) }}
          - {{ $path }}.resources.{{ $kind }}.cpu is {{ $text }}, which means {{ int64 $amount }}
            cores: for millicores, write {{ $number }}m
        {{- else if and $isInBytes (gt $amount 0.0) (lt $amount 1048576.0) }}
          - {{ $path }}.resources.{{ $kind }}.{{ $name }} is {{ $text }}, which means {{ $amount }}
            bytes: write {{ $number }}Mi or {{ $number }}Gi
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports each request that is above its limit. Kubernetes would refuse it in the middle of an upgrade.
Older Kubernetes even accepts it in a StatefulSet, deletes a broker, and can't create the replacement.
*/}}
{{- define "rabbitmq-workers.checks.requests" -}}
  {{- range $path := .Values.broker.enabled | ternary (list "broker" "reconciler") (list "reconciler") }}
    {{- $values := get $.Values $path }}
    {{- $resources := get $.facts.resources $path }}
    {{- include "rabbitmq-workers.checks.containerRequests" (dict "path" $path "resources" $resources) }}
    {{- $scope := dict "path" $path "componentValues" $values "overrides" $values }}
    {{- include "rabbitmq-workers.checks.extraRequests" $scope }}
  {{- end }}

  {{- range .facts.workers }}
    {{- $container := dict "path" .path "resources" .componentValues.resources "overrides" .overrides.resources }}
    {{- include "rabbitmq-workers.checks.containerRequests" $container }}
    {{- include "rabbitmq-workers.checks.extraRequests" . }}
  {{- end }}
{{- end -}}

{{/* Checks the requests of the containers that the user adds to a pod. Usage: SCOPE */}}
{{- define "rabbitmq-workers.checks.extraRequests" -}}
  {{- range $key, $containers := pick .componentValues "extraContainers" "extraInitContainers" }}
    {{- $section := hasKey $.overrides $key | ternary $.path "workerDefaults" }}
    {{- range $i, $container := $containers }}
      {{- /* The schema doesn't look inside these containers, so `resources` can have any shape. */}}
      {{- $resources := $container.resources }}
      {{- if and (kindIs "map" $resources) (kindIs "map" $resources.requests) (kindIs "map" $resources.limits) }}
        {{- $path := printf "%s.%s[%d]" $section $key $i }}
        {{- include "rabbitmq-workers.checks.containerRequests" (dict "path" $path "resources" $resources) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Checks the requests of one container. For a worker, pass the resources that it sets itself too, so
that an inherited quantity is reported under workerDefaults.
Usage: dict "path" PATH "resources" MAP ["overrides" MAP]
*/}}
{{- define "rabbitmq-workers.checks.containerRequests" -}}
  {{- $overrides := hasKey . "overrides" | ternary .overrides .resources | default dict }}
  {{- range $name, $limit := (.resources).limits }}
    {{- $request := get ($.resources.requests | default dict) $name }}
    {{- $requestAmount := include "rabbitmq-workers.amount" $request }}
    {{- $limitAmount := include "rabbitmq-workers.amount" $limit }}

    {{- if and $limitAmount (gt (float64 $requestAmount) (float64 $limitAmount)) }}
      {{- $requestPath := hasKey ($overrides.requests | default dict) $name | ternary $.path "workerDefaults" }}
      {{- $limitPath := hasKey ($overrides.limits | default dict) $name | ternary $.path "workerDefaults" }}
      - {{ $requestPath }}.resources.requests.{{ $name }} is
        {{ include "rabbitmq-workers.text" $request }}, above
        {{ $limitPath }}.resources.limits.{{ $name }}, {{ include "rabbitmq-workers.text" $limit }}:
        lower the request or raise the limit
    {{- end }}
  {{- end }}
{{- end -}}
