{{/*
Reports templates in the values that are meant for another program, such as an ExternalSecret's.
Helm would print "<nil>" or nothing for their fields, and that could become a password. The facts run
this check before any template is evaluated, because Helm's own error would print the whole value.
*/}}
{{- define "rabbitmq-workers.checks.templates" -}}
  {{- $sections := pick .Values "broker" "workerDefaults" "producer" "consumer" }}
  {{- range $name, $worker := .Values.workers }}
    {{- $_ := set $sections (print "workers." $name) $worker }}
  {{- end }}

  {{- $lists := pick .Values "extraObjects" }}
  {{- range $path, $section := $sections }}
    {{- range $key, $list := pick $section "extraContainers" "extraInitContainers" "extraVolumes" "extraVolumeMounts" }}
      {{- $_ := set $lists (print $path "." $key) $list }}
    {{- end }}
  {{- end }}

  {{- range $path, $list := $lists }}
    {{- range $index, $item := $list }}
      {{- $text := kindIs "string" $item | ternary $item (toYaml $item) }}
      {{- range include "rabbitmq-workers.templateInputs" $text | splitList "," | compact | uniq }}
        {{- if not (hasKey $ (trimPrefix "." .)) }}
          - {{ $path }}[{{ $index }}] has a template that reads {{ . }} instead of a field such as
            .Values or .Release: if it is for another program, escape each whole expression, as in
            {{ printf "{{`{{ %s }}`}}" . }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Prints what a template reads from its caller, separated by commas: fields such as .password or
`index . "tls.key"`, variables such as $labels, and a dot if it prints its whole context, which
here has a cycle. It skips strings, comments, and the bodies of blocks such as `range`, where the dot
is something else.
Usage: TEXT
*/}}
{{- define "rabbitmq-workers.templateInputs" -}}
  {{- /* A quoted string, a raw string or a comment. */ -}}
  {{- $literal := "(?s:\"(?:\\\\.|[^\"\\\\])*\"|`[^`]*`|/\\*.*?\\*/)" -}}
  {{- /* An action that uses the dot itself, such as `toYaml .` or `range .`. */ -}}
  {{- $wholeContext := `(\{\{-?|range|range.*:=|to[A-Z]\w+)\s*\.\s*(-?\}\}|\|\s*(to[A-Z]|b64|quote|n?indent))` -}}

  {{- $depth := 0 -}}
  {{- range regexFindAll (printf `(?s)\{\{(?:%s|.)*?\}\}` $literal) . -1 -}}
    {{- $action := regexReplaceAll `(?:index|get)\s+\.\s+"([A-Za-z_]\w*)"` . ".${1}" -}}
    {{- /* Put any other key in angle brackets, so that it isn't removed with the strings. */ -}}
    {{- $action = regexReplaceAll `(?:index|get)\s+\.\s+"([^"]+)"` $action "<${1}>" -}}
    {{- $action = regexReplaceAll $literal $action "" -}}

    {{- if not $depth -}}
      {{- range regexFindAll `<.+?>` $action -1 -}}
        ,index . {{ trimAll "<>" . | quote }}
      {{- end -}}
      {{- range regexFindAll `[^\w)<]\.[A-Za-z_]\w*` $action -1 -}}
        ,.{{ splitList "." . | last }}
      {{- end -}}
      {{- if not (contains ":=" $) -}}
        ,{{ regexFind `\$\w+` $action }}
      {{- end -}}
      {{- if regexMatch $wholeContext $action -}}
        ,.
      {{- end -}}
    {{- end -}}

    {{- $opening := eq $depth 0 | ternary "with|range|define|block" "with|range|block|if" -}}
    {{- if regexMatch (printf `^\{\{-?\s*(%s)\b` $opening) $action -}}
      {{- $depth = add1 $depth -}}
    {{- else if and $depth (regexMatch `^\{\{-?\s*end\b` $action) -}}
      {{- $depth = sub $depth 1 -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
