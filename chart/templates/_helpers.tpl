{{/*
A helper's comment ends with "Usage:" and the argument that it takes. Square brackets mark optional
keys. `root` is the root context, `$`. Most helpers take a SCOPE, which identifies a component:

dict "root" $ "component" "broker" "componentValues" .Values.broker

A worker in `.facts.workers` is also a SCOPE.
*/}}

{{- define "rabbitmq-workers.name" -}}
  {{- .Values.nameOverride | default .Chart.Name | trunc 63 | trimAll "-_." -}}
{{- end -}}

{{/*
The prefix of every object's name. <fullname>-broker must fit in 52 characters, because Kubernetes
appends a hash to it in a label of at most 63.

A parent chart may include this chart twice under different aliases, and the two prefixes must
differ. So a truncated prefix ends in a hash, and the prefix includes the alias unless the alias
equals the release name.
*/}}
{{- define "rabbitmq-workers.fullname" -}}
  {{- $name := include "rabbitmq-workers.name" . -}}
  {{- $isAlias := ne .Chart.Name "rabbitmq-workers" -}}
  {{- $releaseHasName := or (eq $name .Release.Name) (and (not $isAlias) (contains $name .Release.Name)) -}}
  {{- $default := $releaseHasName | ternary .Release.Name (printf "%s-%s" .Release.Name $name) -}}

  {{- $full := .Values.fullnameOverride | default $default -}}
  {{- $full = lower $full | replace "." "-" | replace "_" "-" | trimSuffix "-" -}}
  {{- if gt (len $full) 45 -}}
    {{- $full = printf "%s-%s" (trunc 36 $full | trimSuffix "-") (sha256sum $full | trunc 8) -}}
  {{- end -}}
  {{- $full -}}
{{- end -}}

{{/* Prints <fullname>-<component>, and the suffix if there is one. Usage: SCOPE ["suffix" "nodes"] */}}
{{- define "rabbitmq-workers.componentName" -}}
  {{- .root.facts.fullname }}-{{ .component }}{{ with .suffix }}-{{ . }}{{ end -}}
{{- end -}}

{{/*
Prints <fullname>-<name> in at most `length` characters. If that is too long, it cuts the prefix
first, because the name is what tells the release's objects apart. A hash keeps the result unique.
Usage: dict "root" $ "name" NAME "length" NUMBER
*/}}
{{- define "rabbitmq-workers.fittedName" -}}
  {{- $whole := printf "%s-%s" .root.facts.fullname .name -}}
  {{- if le (len $whole) .length -}}
    {{- $whole -}}
  {{- else -}}
    {{- $room := sub .length 9 | int -}}
    {{- $roomForPrefix := sub $room (add1 (len .name)) | max 0 | int -}}
    {{- $prefix := trunc $roomForPrefix .root.facts.fullname | trimAll "-" -}}
    {{- list $prefix .name | compact | join "-" | trunc $room | trimAll "-" }}-{{ sha256sum $whole | trunc 8 -}}
  {{- end -}}
{{- end -}}

{{/*
A name for a Job or Pod. Both are immutable, so under `kubectl apply` new content needs a new name.
Usage: dict "root" $ "suffix" "await" "content" TEXT
*/}}
{{- define "rabbitmq-workers.hashedName" -}}
  {{- printf "%s-%s" .root.facts.fullname .suffix | trunc 54 | trimSuffix "-" }}-{{ sha256sum .content | trunc 8 -}}
{{- end -}}

{{/* Labels that select a component's pods. Selectors are immutable, so never add to these. Usage: SCOPE */}}
{{- define "rabbitmq-workers.selectorLabels" -}}
{{ .root.facts.releaseLabels }}
app.kubernetes.io/component: {{ quote .component }}
{{- end -}}

{{/*
name, namespace, labels and annotations of an object. Helm would add the namespace itself, but
kustomize doesn't.
Usage: SCOPE ["suffix" "nodes"] ["name" NAME] ["labels" MAP] ["annotations" MAP]
*/}}
{{- define "rabbitmq-workers.metadata" -}}
name: {{ or .name (include "rabbitmq-workers.componentName" .) | quote }}
namespace: {{ quote .root.Release.Namespace }}
labels:
  {{- include "rabbitmq-workers.selectorLabels" . | nindent 2 }}
  {{- if .labels }}
  {{- merge (dict) .labels .root.facts.labels | toYaml | nindent 2 }}
  {{- else }}
  {{- .root.facts.labelsText | nindent 2 }}
  {{- end }}
{{- with merge (dict) (.annotations | default dict) .root.Values.commonAnnotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* Prints a scalar as text. A plain {{ . }} would print a large number as 1e+06. */}}
{{- define "rabbitmq-workers.text" -}}
  {{- if kindIs "string" . -}}
    {{- . -}}
  {{- else -}}
    {{- toJson . -}}
  {{- end -}}
{{- end -}}

{{/*
Joins each wrapped message into one line. In the text, a message begins with "- " or "WARNING: ", and
any other indented line continues the message above it.
Usage: TEXT
*/}}
{{- define "rabbitmq-workers.unwrap" -}}
  {{- $text := regexReplaceAll `\n +(- |WARNING: )` . "\n${1}" -}}
  {{- regexReplaceAll `\r?\n +` $text " " -}}
{{- end -}}

{{/*
Prints the first ten lines of a text, each after a newline, and then how many more it has.
Usage: dict "text" TEXT "more" (a format with %d)
*/}}
{{- define "rabbitmq-workers.firstLines" -}}
  {{- $lines := splitList "\n" .text | compact }}
  {{- range slice $lines 0 (len $lines | min 10) }}
    {{- print "\n" . }}
  {{- end }}
  {{- if gt (len $lines) 10 }}
    {{- print "\n" (printf .more (sub (len $lines) 10)) }}
  {{- end }}
{{- end -}}

{{/* Encodes a URL's user, password or path. urlquery alone would turn spaces into plus signs. */}}
{{- define "rabbitmq-workers.percentEncoded" -}}
  {{- urlquery . | replace "+" "%20" -}}
{{- end -}}

{{/*
Prints the path of an AMQP URL for a virtual host. The default virtual host gets no path, because
the Java client reads "/" as a virtual host with an empty name, and Spring Boot doesn't decode
"/%2F".
Usage: VHOST
*/}}
{{- define "rabbitmq-workers.vhostPath" -}}
  {{- if ne . "/" }}/{{ include "rabbitmq-workers.percentEncoded" . }}{{ end -}}
{{- end -}}

{{/*
Prints a value as YAML and evaluates its template expressions. `tpl` is slow, so it only runs if
there are any.
Usage: dict "root" $ "value" VALUE
*/}}
{{- define "rabbitmq-workers.rendered" -}}
  {{- $text := .value -}}
  {{- if not (kindIs "string" $text) -}}
    {{- $text = toYaml $text -}}
  {{- end -}}
  {{- if contains "{{" $text -}}
    {{- tpl $text .root -}}
  {{- else -}}
    {{- $text -}}
  {{- end -}}
{{- end -}}

{{/* Converts a quantity such as 100m or 1.5Gi to a number. Prints nothing if it is invalid. Usage: QUANTITY */}}
{{- define "rabbitmq-workers.amount" -}}
  {{- $factors := dict
        "m" 0.001 "" 1
        "k" 1000 "M" 1000000 "G" 1000000000 "T" 1000000000000 "P" 1000000000000000
        "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 -}}

  {{- $text := include "rabbitmq-workers.text" . -}}
  {{- $number := regexFind `^[0-9]+(\.[0-9]+)?` $text -}}
  {{- $factor := get $factors (trimPrefix $number $text) -}}
  {{- if and $number $factor -}}
    {{- mulf $number $factor -}}
  {{- end -}}
{{- end -}}

{{/* Converts a quantity to whole bytes, rounded up as Kubernetes does. Usage: QUANTITY */}}
{{- define "rabbitmq-workers.bytes" -}}
  {{- with include "rabbitmq-workers.amount" . -}}
    {{- ceil . | int64 -}}
  {{- end -}}
{{- end -}}
