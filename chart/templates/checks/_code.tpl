{{/* Checks workerDefaults.code.files. The schema could check paths, but Helm's error would not say what is wrong with one. */}}
{{- define "rabbitmq-workers.checks.codeFiles" -}}
{{- $files := .facts.codeFiles }}
{{- $size := 0 }}
{{- range $path, $text := $files }}
{{- $size = add $size (len $text) }}
{{- if or (ne $path (clean $path)) (regexMatch "^(/|\\.\\.|\\.$)|[\\\\\\p{Cc}]" $path) }}
- workerDefaults.code.files has the path {{ quote $path }}: use a relative path with forward slashes and without . or .., such as shop/models.py
{{- end }}
{{- $folder := "" }}
{{- range splitList "/" $path | initial }}
{{- $folder = print $folder . }}
{{- if hasKey $files $folder }}
- workerDefaults.code.files has {{ quote $folder }} as a file and as a folder of {{ quote $path }}: rename one of them
{{- end }}
{{- $folder = print $folder "/" }}
{{- end }}
{{- end }}
{{- if gt $size 1048576 }}
- workerDefaults.code.files has {{ div $size 1024 }} KiB, but a ConfigMap holds 1024: put the code in a worker image
{{- end }}
{{- end -}}

{{/* Never prints the URL, which may hold a password. */}}
{{- define "rabbitmq-workers.checks.packageIndex" -}}
{{- $index := .facts.packageIndex }}
{{- if and $index.url (not (regexMatch "^https?://[^/@\\s]+(/\\S*)?$" $index.url)) }}
- workerDefaults.packageIndex.url is not an http:// or https:// URL without a login: use one such as https://packages.example.com/simple, and put the login in workerDefaults.packageIndex.existingSecret
{{- end }}
{{- if and $index.existingSecret (not $index.url) }}
- workerDefaults.packageIndex.existingSecret is set, but workerDefaults.packageIndex.url is not, so PyPI would get the login: set the URL
{{- end }}
{{- if and .facts.installer .Values.networkPolicy.enabled (not .Values.networkPolicy.egress.workers) }}
{{- $url := $index.url | default "" }}
{{- $port := regexFind ":[0-9]+(/|$)" $url | trimAll ":/" | default (hasPrefix "http:" $url | ternary 80 443) }}
- networkPolicy.enabled is true, but the workers install packages at start-up and could not reach the package index: allow it in networkPolicy.egress.workers, such as [{ports: [{port: {{ $port }}{{ "}" }}]}], or set workerDefaults.image to an image that has your code and its packages
{{- end }}
{{- end -}}
