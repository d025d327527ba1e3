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
- workerDefaults.code.files has {{ quote $folder }} as a file and as a folder of {{ quote $path }}: rename one of them
{{- end }}
{{- $folder = print $folder "/" }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
Reports code.files that would not fit in the release. Helm compresses a release into a Secret of 1
MiB, which has three copies of the code: in the values, in the workers' ConfigMap and in the syntax
check's ConfigMap.

A template can't compress, so this estimates. Text that usually compresses badly counts four times,
and a file that isn't Python adds its length again. `workers values` uses the same formula.
*/}}
{{- define "rabbitmq-workers.checks.codeSize" -}}
{{- $limitKiB := 400 }}
{{- $bytesPerFile := 100 }}
{{- $size := 0 }}
{{- range $path, $text := .facts.codeFiles }}
{{- $plain := regexReplaceAll `\S{60,}|[A-Z0-9]|[^\x00-\x7f]` $text "" }}
{{- $dense := sub (len $text) (len $plain) }}
{{- $size = add $size $bytesPerFile (len $text) (mul 3 $dense) }}
{{- if not (hasSuffix ".py" $path) }}{{ $size = add $size (len $text) }}{{ end }}
{{- end }}
{{- $sizeKiB := div (add $size 1023) 1024 }}
{{- if gt $sizeKiB $limitKiB }}
- workerDefaults.code.files counts as {{ $sizeKiB }} KiB, but a Helm release holds {{ $limitKiB }} KiB. Data counts several times, since it compresses badly: remove files, or put the code in a worker image
{{- end }}
{{- end -}}

{{/* Checks workerDefaults.packageIndex. No error prints the URL, which may hold a password. */}}
{{- define "rabbitmq-workers.checks.packageIndex" -}}
{{- $index := .Values.workerDefaults.packageIndex }}
{{- if and $index.url (not (regexMatch "^https?://[^/@\\s]+(/\\S*)?$" $index.url)) }}
- workerDefaults.packageIndex.url is not an http:// or https:// URL without a login: use one such as https://packages.example.com/simple, and put the login in workerDefaults.packageIndex.existingSecret
{{- end }}
{{- include "rabbitmq-workers.checks.secretKeys" (dict
      "root" . "path" "workerDefaults.packageIndex" "secret" $index.existingSecret "needed" (list "username" "password")) }}
{{- if and .facts.installer .Values.networkPolicy.enabled (not .Values.networkPolicy.egress.workers) }}
{{- $url := $index.url | default "" }}
{{- $port := regexFind ":[0-9]+(/|$)" $url | trimAll ":/" | default (hasPrefix "http:" $url | ternary 80 443) }}
- networkPolicy.enabled is true, but the workers install packages at start-up and could not reach the package index: allow it in networkPolicy.egress.workers, such as [{ports: [{port: {{ $port }}{{ "}" }}]}], or set workerDefaults.image to an image that has your code and its packages
{{- end }}
{{- end -}}
