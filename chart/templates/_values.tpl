{{/* How values become text. */}}

{{/* A scalar. Templates print a large number as 1e+06, which is no integer to who reads it. */}}
{{- define "rabbitmq-workers.text" -}}
{{- if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end -}}
{{- end -}}

{{/* Text as it stands in a URL's user, password or path. urlquery is for queries, where a space is a plus sign. */}}
{{- define "rabbitmq-workers.percentEncoded" -}}
{{- urlquery . | replace "+" "%20" -}}
{{- end -}}

{{/*
A value as YAML, with the template expressions in it carried out, if any: `tpl` makes a copy of all templates.
Usage: dict "root" $ "value" VALUE
*/}}
{{- define "rabbitmq-workers.rendered" -}}
{{- $text := kindIs "string" .value | ternary .value (toYaml .value) -}}
{{- if contains "{{" $text }}{{ tpl $text .root }}{{ else }}{{ $text }}{{ end -}}
{{- end -}}

{{/*
The bytes of a Kubernetes quantity such as 512Mi, 1.5Gi or 2000000000, rounded up as Kubernetes does; nothing when it is
none. Usage: include "rabbitmq-workers.bytes" QUANTITY
*/}}
{{- define "rabbitmq-workers.bytes" -}}
{{- $text := include "rabbitmq-workers.text" . -}}
{{- $number := regexFind "^[0-9]+(\\.[0-9]+)?" $text -}}
{{- $factor := get (dict "" 1
      "k" 1000 "M" 1000000 "G" 1000000000 "T" 1000000000000 "P" 1000000000000000
      "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624) (trimPrefix $number $text) -}}
{{- if and $number $factor }}{{ mulf $number $factor | ceil | int64 }}{{ end -}}
{{- end -}}
