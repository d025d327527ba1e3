{{/* Repeatable stand-ins for Sprig's random functions. pinning.py rewrites calls to include them,
and defines chartproof.late, .variant, .number (1 to 4, one for each draw), .now, .action and
.replacements. */}}

{{/* Hashes a seed: (call number, dot). The strings in the dot are included, so that a helper
gives different results when it is included with different arguments. */}}
{{- define "chartproof.hash" }}
  {{- $parts := list (include "chartproof.number" 0) (first .) }}
  {{- $dot := last . }}
  {{- if kindIs "map" $dot }}
    {{- range $dot }}
      {{- if kindIs "string" . }}{{ $parts = append $parts . }}{{ end }}
    {{- end }}
  {{- else }}
    {{- $parts = append $parts $dot }}
  {{- end }}
  {{- toJson $parts | sha256sum }}
{{- end }}

{{/* Takes (seed, function, real result). The first character differs in every draw. */}}
{{- define "chartproof.string" }}
  {{- $function := index . 1 }}
  {{- $length := len (last .) }}
  {{- if eq $function "randBytes" }}{{ $length = len (b64dec (last .)) }}{{ end }}
  {{- $number := include "chartproof.number" 0 }}
  {{- $first := index (splitList "" "-wxyz") (atoi $number) }}
  {{- $rest := include "chartproof.hash" (first .) | repeat (div $length 64 | add1 | int) }}
  {{- if eq $function "randNumeric" }}
    {{- regexReplaceAll "[a-f]" $rest "0" | print $number | trunc $length }}
  {{- else if eq $function "randAlpha" }}
    {{- regexReplaceAll "[0-9]" $rest "Q" | print $first | trunc $length }}
  {{- else if eq $function "randBytes" }}
    {{- print $first $rest | trunc $length | b64enc }}
  {{- else }}
    {{- print $first "Q" $rest | trunc $length }}
  {{- end }}
{{- end }}

{{- define "chartproof.uuidv4" }}
  {{- $hash := print "a" (include "chartproof.number" 0) (include "chartproof.hash" .) }}
  {{- regexReplaceAll "^(.{8})(.{4})(.{3})(.{3})(.{12}).*" $hash "${1}-${2}-4${3}-8${4}-${5}" }}
{{- end }}

{{/* Takes (min, max). Early draws start at the lowest result, and late ones at the highest. */}}
{{- define "chartproof.randInt" }}
  {{- $_ := randInt (first .) (last .) }}
  {{- $offset := mod (include "chartproof.variant" 0) (sub (last .) (first .)) }}
  {{- if include "chartproof.late" 0 }}
    {{- sub (last .) (add1 $offset) }}
  {{- else }}
    {{- add (first .) $offset }}
  {{- end }}
{{- end }}

{{/* Returns a sorted list as JSON. A late draw also rotates the list by one, so that every item
moves. Reversing would leave the middle item in place. */}}
{{- define "chartproof.list" }}
  {{- $items := list }}
  {{- range . }}{{ $items = append $items (toJson .) }}{{ end }}
  {{- $items = sortAlpha $items }}
  {{- if and $items (include "chartproof.late" 0) }}
    {{- $items = append (rest $items) (first $items) }}
  {{- end }}
  {{- print "[" (join "," $items) "]" }}
{{- end }}

{{- define "chartproof.shuffle" }}
  {{- splitList "" . | include "chartproof.list" | fromJsonArray | join "" }}
{{- end }}

{{/* Takes (seed, function, arguments). Fails for the argument types that Sprig rejects. */}}
{{- define "chartproof.certificate" }}
  {{- $types := "" }}
  {{- range last . }}{{ $types = printf "%s%T;" $types . }}{{ end }}
  {{- if not (regexMatch `^string;((\[\]interface \{\}|<nil>);){0,2}int;(map[^;]*;)?(string;)?$` $types) }}
    {{- fail "chartproof: wrong argument types" }}
  {{- end }}
  {{- $key := include "chartproof.genPrivateKey" (list (first .) (list "rsa")) }}
  {{- if hasSuffix "WithKey" (index . 1) }}{{ $key = last (last .) }}{{ end }}
  {{- $hash := list (include "chartproof.hash" (first .)) (rest .) | toJson | sha256sum }}
  {{- $certificate := printf "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n" $hash }}
  {{- dict "Cert" $certificate "Key" $key | toJson }}
{{- end }}

{{- define "chartproof.buildCustomCert" }}
  {{- $certificate := b64dec (first .) }}
  {{- $key := b64dec (last .) }}
  {{- if not (and (contains "CERTIFICATE-----" $certificate) (contains "KEY-----" $key)) }}
    {{- fail "chartproof: not PEM" }}
  {{- end }}
  {{- dict "Cert" $certificate "Key" $key | toJson }}
{{- end }}

{{/* Takes (seed, arguments). */}}
{{- define "chartproof.genPrivateKey" }}
  {{- $hash := print (include "chartproof.hash" (first .)) (last . | first | lower) | sha256sum }}
  {{- printf "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n" $hash }}
{{- end }}

{{- define "chartproof.bcrypt" }}
  {{- $hash := last . | sha256sum | print (include "chartproof.number" 0) | sha256sum }}
  {{- print "$2a$10$" (trunc 53 $hash) }}
{{- end }}

{{- define "chartproof.htpasswd" }}
  {{- first . | trim }}:{{ include "chartproof.bcrypt" . }}
{{- end }}

{{- define "chartproof.encryptAES" }}
  {{- if encryptAES (first .) (last .) }}
    {{- print (include "chartproof.number" 0) (toJson .) | sha256sum | b64enc }}
  {{- end }}
{{- end }}

{{- define "chartproof.ago" }}
  {{- toJson . | adler32sum | add (include "chartproof.number" 0) }}s
{{- end }}

{{/* Takes (layout, time). Sprig's date would convert the time to the machine's zone. */}}
{{- define "chartproof.date" }}
  {{- if ne (len .) 2 }}{{ fail "chartproof: wrong number of arguments" }}{{ end }}
  {{- if typeIs "time.Time" (last .) }}
    {{- (last .).Format (first .) }}
  {{- else }}
    {{- dateInZone (first .) (last .) "UTC" }}
  {{- end }}
{{- end }}

{{/* Takes (text, context), and rewrites the text's random actions before it runs them. */}}
{{- define "chartproof.tpl" }}
  {{- tpl (include "chartproof.rewrite" (first .)) (last .) }}
{{- end }}

{{/* Replaces only whole actions, because an action inside another action's string doesn't run. */}}
{{- define "chartproof.rewrite" }}
  {{- $replacements := include "chartproof.replacements" 0 | fromJson }}
  {{- $pattern := include "chartproof.action" 0 }}
  {{- $between := regexSplit $pattern . -1 }}
  {{- range $number, $action := regexFindAll $pattern . -1 }}
    {{- index $between $number }}
    {{- /* toYaml folds long lines, even inside an action. */}}
    {{- regexReplaceAllLiteral `\s+` $action " " | get $replacements | default $action }}
  {{- end }}
  {{- last $between }}
{{- end }}
