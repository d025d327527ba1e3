{{/* Removes the nulls from a map, at any depth. Helm itself only does that for keys with a default. Usage: MAP */}}
{{- define "rabbitmq-workers.dropNulls" -}}
  {{- range $key, $value := . -}}
    {{- if kindIs "map" $value -}}
      {{- include "rabbitmq-workers.dropNulls" $value -}}
    {{- else if kindIs "invalid" $value -}}
      {{- $_ := unset $ $key -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/*
Evaluates templates in the values that name an object, so that a parent chart can use its release
name.
Usage: root
*/}}
{{- define "rabbitmq-workers.evaluateNames" -}}
  {{- $sections := dict
        "broker.auth" .Values.broker.auth
        "broker.definitions" .Values.broker.definitions
        "broker.persistence" .Values.broker.persistence
        "broker.service" .Values.broker.service
        "broker.tls" .Values.broker.tls
        "externalBroker" .Values.externalBroker
        "externalBroker.management" .Values.externalBroker.management
        "externalBroker.tls" .Values.externalBroker.tls
        "workerDefaults" .Values.workerDefaults
        "workerDefaults.packageIndex" .Values.workerDefaults.packageIndex
        "producer" .Values.producer
        "consumer" .Values.consumer -}}
  {{- range $name, $user := .Values.users -}}
    {{- $_ := set $sections (printf "users.%s" $name) $user -}}
  {{- end -}}
  {{- range $name, $worker := .Values.workers -}}
    {{- $_ := set $sections (printf "workers.%s" $name) $worker -}}
  {{- end -}}

  {{- range $path, $section := $sections -}}
    {{- range $key, $value := $section -}}
      {{- $isTemplate := and (kindIs "string" $value) (contains "{{" $value) -}}
      {{- if and $isTemplate (regexMatch "^existing|^alias$" $key) -}}
        {{- $name := tpl $value $ | trim -}}
        {{- $pattern := "^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$" -}}
        {{- $expected := "1 to 253 lower-case letters, digits, dashes and dots" -}}
        {{- if eq $key "alias" -}}
          {{- $pattern = "^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$" -}}
          {{- $expected = "1 to 63 lower-case letters, digits and dashes, starting with a letter" -}}
        {{- end -}}

        {{- /*
        Refuse an empty result too: the chart would take the value as unset, and silently use a new
        Secret or volume.
        */ -}}
        {{- if not (regexMatch $pattern $name) -}}
          {{- $problem := printf "%s.%s is %q, which gives %q: expected %s" $path $key $value $name $expected -}}
          {{- $advice := "Correct the template, which can read this chart's values and `global`" -}}
          {{- fail (printf "invalid values:\n- %s. %s" $problem $advice) -}}
        {{- end -}}
        {{- $_ := set $section $key $name -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/*
On OpenShift, removes the user and group ids from the security contexts of the broker and the
workers. All other pods copy their contexts from these. OpenShift assigns each namespace a range of
ids, and refuses a pod with an id outside that range.
Usage: root
*/}}
{{- define "rabbitmq-workers.adaptToOpenShift" -}}
  {{- $mode := (((.Values.global).compatibility).openshift).adaptSecurityContext | default "auto" -}}
  {{- $isOpenShift := .Capabilities.APIVersions.Has "security.openshift.io/v1" -}}

  {{- if or (eq $mode "force") (and (eq $mode "auto") $isOpenShift) -}}
    {{- range $component := append .facts.workers (dict "componentValues" .Values.broker) -}}
      {{- range $key, $context := pick .componentValues "podSecurityContext" "securityContext" -}}
        {{- $_ := set $component.componentValues $key (omit $context "runAsUser" "runAsGroup" "fsGroup") -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/*
Lets users set a request or a limit alone. If a request ends up above its limit, whichever of the
two still has the chart's default is set to the other. This changes `resources` in place. A quantity
in `overrides`, which a worker sets itself, is never changed.
Usage: dict "path" PATH "resources" MAP ["overrides" RESOURCES_TO_KEEP]
*/}}
{{- define "rabbitmq-workers.fitResources" -}}
  {{- /* These repeat the defaults in values.yaml, because a template can't read that file. */ -}}
  {{- $defaults := dict
        "broker" (dict "requests.cpu" "250m" "limits.memory" "1Gi")
        "reconciler" (dict "requests.cpu" "10m" "requests.memory" "64Mi" "limits.memory" "256Mi")
        "workerDefaults" (dict "requests.cpu" "50m" "limits.memory" "256Mi") -}}

  {{- range $key, $default := get $defaults .path | default $defaults.workerDefaults -}}
    {{- $kind := splitList "." $key | first -}}
    {{- $name := splitList "." $key | last -}}
    {{- $overridden := get ($.overrides | default dict) $kind | default dict -}}
    {{- $isOverride := get $overridden $name -}}
    {{- $isDefault := and (not $isOverride) (eq (dig $kind $name "" $.resources | toString) $default) -}}

    {{- $request := dig "requests" $name "" $.resources -}}
    {{- $limit := dig "limits" $name "" $.resources -}}
    {{- $requestAmount := include "rabbitmq-workers.amount" $request | float64 -}}
    {{- $limitAmount := include "rabbitmq-workers.amount" $limit | float64 -}}

    {{- if and $isDefault $limitAmount (gt $requestAmount $limitAmount) -}}
      {{- $other := eq $kind "limits" | ternary $request $limit -}}
      {{- $_ := set (get $.resources $kind) $name $other -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
