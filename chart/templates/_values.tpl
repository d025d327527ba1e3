{{/* Helpers that prepare and format values. */}}

{{/*
Lets a later values file unset a key with null. Helm itself only does that for keys with a default. A worker keeps its nulls
until they have unset what it inherits. Usage: root
*/}}
{{- define "rabbitmq-workers.values.dropNulls" -}}
{{- include "rabbitmq-workers.dropNulls" (omit .Values "producer" "consumer" "workers") -}}
{{- range $name, $worker := .Values.workers -}}
{{- if not $worker }}{{ $_ := unset $.Values.workers $name }}{{ end -}}
{{- end -}}
{{- end -}}

{{/* Removes the nulls from a map, at any depth. Usage: MAP */}}
{{- define "rabbitmq-workers.dropNulls" -}}
{{- range $key, $value := . -}}
{{- if kindIs "map" $value -}}
{{- include "rabbitmq-workers.dropNulls" $value -}}
{{- else if kindIs "invalid" $value -}}
{{- $_ := unset $ $key -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Evaluates templates in the values that name an object, so that a parent chart can use its release name. Usage: root */}}
{{- define "rabbitmq-workers.values.evaluateNames" -}}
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
{{- if and (kindIs "string" $value) (contains "{{" $value) (regexMatch "^existing|^alias$" $key) -}}
{{- $name := include "rabbitmq-workers.values.evaluateName" (dict "root" $ "path" (printf "%s.%s" $path $key) "template" $value) -}}
{{- $_ := set $section $key $name -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
Prints the name that a template gives. An empty one is an error too: the chart would silently use a new Secret or volume.
Usage: dict "root" $ "path" PATH "template" TEXT
*/}}
{{- define "rabbitmq-workers.values.evaluateName" -}}
{{- $name := tpl .template .root | trim -}}
{{- $pattern := "^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$" -}}
{{- $expected := "1 to 253 lower-case letters, digits, dashes and dots" -}}
{{- if eq .path "broker.service.alias" -}}
{{- $pattern = "^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$" -}}
{{- $expected = "1 to 63 lower-case letters, digits and dashes, starting with a letter" -}}
{{- end -}}
{{- if not (regexMatch $pattern $name) -}}
{{- fail (printf "invalid values:\n- %s is %q, which gives %q: expected %s. Correct the template; it sees this chart's values and `global`" .path .template $name $expected) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{/* Lets a request or limit of the broker or the reconciler be set alone, and starts `.facts.movedDefaults`. Usage: root */}}
{{- define "rabbitmq-workers.values.fitResources" -}}
{{- $_ := set .facts "movedDefaults" list -}}
{{- $_ := set .facts "resources" (dict "broker" .Values.broker.resources "reconciler" .Values.reconciler.resources | deepCopy) -}}
{{- include "rabbitmq-workers.fitResources" (dict "root" . "path" "broker" "resources" .facts.resources.broker
      "defaults" (dict "requests.cpu" "250m" "requests.memory" "1Gi" "limits.memory" "1Gi")) -}}
{{- include "rabbitmq-workers.fitResources" (dict "root" . "path" "reconciler" "resources" .facts.resources.reconciler
      "defaults" (dict "requests.cpu" "10m" "requests.memory" "64Mi" "limits.memory" "256Mi")) -}}
{{- end -}}

{{/*
If a request is above its limit, the one that still has its default follows the other. A template can't read values.yaml,
so the caller repeats the defaults. Usage: dict "root" $ "path" PATH "resources" MAP "defaults" MAP ["own" RESOURCES_TO_KEEP]
*/}}
{{- define "rabbitmq-workers.fitResources" -}}
{{- range $key, $default := .defaults -}}
{{- $kind := splitList "." $key | first -}}
{{- $name := splitList "." $key | last -}}
{{- $request := dig "requests" $name "" $.resources -}}
{{- $limit := dig "limits" $name "" $.resources -}}
{{- $most := include "rabbitmq-workers.amount" $limit | float64 -}}
{{- $isOwn := get (get ($.own | default dict) $kind | default dict) $name -}}
{{- $isDefault := and (not $isOwn) (eq (dig $kind $name "" $.resources | toString) $default) -}}

{{- if and $isDefault $most (gt (include "rabbitmq-workers.amount" $request | float64) $most) -}}
{{- $other := eq $kind "limits" | ternary $request $limit -}}
{{- $_ := set (get $.resources $kind) $name $other -}}
{{- $note := printf "%s.resources.%s is %s instead of %s" $.path $key (include "rabbitmq-workers.text" $other) $default -}}
{{- $_ := set $.root.facts "movedDefaults" (append $.root.facts.movedDefaults $note) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Prints a scalar. By default, templates print large numbers as 1e+06. */}}
{{- define "rabbitmq-workers.text" -}}
{{- if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end -}}
{{- end -}}

{{/* Encodes a URL's user, password or path. urlquery alone would turn spaces into plus signs. */}}
{{- define "rabbitmq-workers.percentEncoded" -}}
{{- urlquery . | replace "+" "%20" -}}
{{- end -}}

{{/*
Prints a value as YAML and evaluates its template expressions. `tpl` is slow, so it only runs if there are any.
Usage: dict "root" $ "value" VALUE
*/}}
{{- define "rabbitmq-workers.rendered" -}}
{{- $text := .value -}}
{{- if not (kindIs "string" $text) }}{{ $text = toYaml $text }}{{ end -}}
{{- if contains "{{" $text }}{{ tpl $text .root }}{{ else }}{{ $text }}{{ end -}}
{{- end -}}

{{/* Converts a quantity such as 100m or 1.5Gi to a number. Prints nothing if it is invalid. Usage: QUANTITY */}}
{{- define "rabbitmq-workers.amount" -}}
{{- $text := include "rabbitmq-workers.text" . -}}
{{- $number := regexFind "^[0-9]+(\\.[0-9]+)?" $text -}}
{{- $factor := get (dict "m" 0.001 "" 1
      "k" 1000 "M" 1000000 "G" 1000000000 "T" 1000000000000 "P" 1000000000000000
      "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624) (trimPrefix $number $text) -}}
{{- if and $number $factor }}{{ mulf $number $factor }}{{ end -}}
{{- end -}}

{{/* The same in whole bytes, rounded up like Kubernetes does. Usage: QUANTITY */}}
{{- define "rabbitmq-workers.bytes" -}}
{{- with include "rabbitmq-workers.amount" . }}{{ ceil . | int64 }}{{ end -}}
{{- end -}}

{{/*
Prints a Secret's stringData. toYaml garbles or drops text with DEL or C1 control characters, which a password may have.
Usage: MAP of strings
*/}}
{{- define "rabbitmq-workers.stringData" -}}
stringData:
  {{- range $key, $text := . }}
  {{- if regexMatch "^[ -~\n]*\n$" $text }}
  {{- dict $key $text | toYaml | nindent 2 }}
  {{- else }}
  {{ $key }}: {{ quote $text }}
  {{- end }}
  {{- end }}
{{ end -}}
