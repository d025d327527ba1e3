{{/* Helpers that format values. */}}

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
{{- $text := kindIs "string" .value | ternary .value (toYaml .value) -}}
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
