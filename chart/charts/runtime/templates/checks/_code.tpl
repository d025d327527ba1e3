{{/*
Reports a path in code.files that is both a file and a folder. Kubernetes accepts that, and then
can't mount the volume.
*/}}
{{- define "rabbitmq-workers.checks.codeFiles" -}}
  {{- $files := .facts.codeFiles }}
  {{- range $path, $_ := $files }}
    {{- $folder := "" }}
    {{- range splitList "/" $path | initial }}
      {{- $folder = print $folder . }}
      {{- if hasKey $files $folder }}
        - workerDefaults.code.files has {{ quote $folder }} as a file and as a folder of
          {{ quote $path }}: rename one of them
      {{- end }}
      {{- $folder = print $folder "/" }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports code.files that would not fit in their Secret. Argo CD and `kubectl apply` copy its JSON
into an annotation of 256 KiB, of which this leaves 8 for the metadata. `workers values` counts in
the same way.
*/}}
{{- define "rabbitmq-workers.checks.codeSize" -}}
  {{- $limitKiB := 248 }}
  {{- $bytesPerFile := 13 }}
  {{- $size := 0 }}
  {{- range $path, $text := .facts.codeFiles }}
    {{- $size = add $size $bytesPerFile (len $path) (toJson $text | len) }}
  {{- end }}

  {{- $sizeKiB := div (add $size 1023) 1024 }}
  {{- if gt $sizeKiB $limitKiB }}
    - workerDefaults.code.files takes {{ $sizeKiB }} KiB as JSON, but the chart holds
      {{ $limitKiB }} KiB: remove files, or put the code in a worker image
  {{- end }}
{{- end -}}

{{/* Checks workerDefaults.packageIndex. No error prints the URL, which may hold a password. */}}
{{- define "rabbitmq-workers.checks.packageIndex" -}}
  {{- $index := .Values.workerDefaults.packageIndex }}
  {{- if and $index.url (not (regexMatch "^https?://[^/@\\s]+(/\\S*)?$" $index.url)) }}
    - workerDefaults.packageIndex.url must be an http:// or https:// URL without credentials, such
      as https://packages.example.com/simple. Put the credentials in a Secret, and name it in
      workerDefaults.packageIndex.existingSecret
  {{- else if and $index.existingSecret (not $index.url) }}
    - workerDefaults.packageIndex.existingSecret is set, but workerDefaults.packageIndex.url is
      empty. Set it to the URL of the package index that those credentials are for
  {{- end }}

  {{- include "rabbitmq-workers.checks.existingSecret" (dict
        "root" .
        "path" "workerDefaults.packageIndex"
        "values" $index
        "needed" (list "username" "password")) }}

  {{- if and .facts.installer .Values.networkPolicy.enabled (not .Values.networkPolicy.egress.workers) }}
    {{- $url := $index.url | default "" }}
    {{- $defaultPort := hasPrefix "http:" $url | ternary 80 443 }}
    {{- $port := regexFind ":[0-9]+(/|$)" $url | trimAll ":/" | default $defaultPort }}
    {{- $rule := printf "[{ports: [{port: %v}]}]" $port }}
    - networkPolicy.enabled is true, but the workers install packages at start-up and could not
      reach the package index. Set workerDefaults.image to a custom image that has your code and its
      packages, or add a rule to networkPolicy.egress.workers. For example, {{ $rule }} opens that
      port to every address, unless you narrow the rule with `to`
  {{- end }}
{{- end -}}
