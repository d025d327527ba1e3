{{/*
A worker without an image starts from the Python image, and an init container installs `workers`
from charts/runtime/installer. The same container installs the requirements.txt of
workerDefaults.code.files, with or without an image.
*/}}

{{/*
Prints the variables, such as PYTHONPATH, by which a worker finds its code and packages, as JSON.
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.installer.paths" -}}
  {{- $folders := list -}}
  {{- if .codeFiles -}}
    {{- $folders = append $folders "/src" -}}
  {{- end -}}
  {{- if and .hasImage .installs -}}
    {{- $folders = append $folders "/opt/packages/site-packages" -}}
  {{- end -}}

  {{- $env := dict -}}
  {{- if or $folders (not .hasImage) -}}
    {{- $_ := set $env "PYTHONPATH" (append $folders "/app" | join ":") -}}
  {{- end -}}
  {{- if not .hasImage -}}
    {{- $_ := set $env "PATH" "/opt/packages/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin" -}}
    {{- /* The Python image has no bytecode and is read-only, so cache bytecode in the volume. */ -}}
    {{- $_ := set $env "PYTHONPYCACHEPREFIX" "/opt/packages/bytecode" -}}
  {{- end -}}

  {{- /*
  If the worker's env sets PATH or PYTHONPATH to a non-empty string, put it before the chart's
  value. Anything else that it sets for these three variables replaces the chart's value.
  */ -}}
  {{- range $name, $value := pick .componentValues.env "PATH" "PYTHONPATH" "PYTHONPYCACHEPREFIX" -}}
    {{- $isSearchPath := and (hasSuffix "PATH" $name) (kindIs "string" $value) $value -}}
    {{- if and $isSearchPath (hasKey $env $name) -}}
      {{- $_ := set $env $name (printf "%s:%s" $value (get $env $name)) -}}
    {{- else -}}
      {{- $_ := unset $env $name -}}
    {{- end -}}
  {{- end -}}
  {{- toJson $env -}}
{{- end -}}

{{/*
Prints "true" if a worker's code is in workerDefaults.code.files. With an image, that depends on
whether the files have the module of its handler or source, or any file for a command.
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.worker.runsShippedCode" -}}
  {{- $values := .componentValues -}}
  {{- $hasCode := or (not .hasImage) (and .hasCommand (omit .codeFiles "requirements.txt")) -}}
  {{- $module := or $values.handler $values.source "" | splitList ":" | first | replace "." "/" -}}
  {{- range print "/src:" $values.env.PYTHONPATH | splitList ":" -}}
    {{- $path := print . "/" $module | clean | trimPrefix "/src/" -}}
    {{- $hasCode = or $hasCode (pick $.codeFiles (print $path ".py") (print $path "/__init__.py")) -}}
  {{- end -}}
  {{- if and .codeFiles $hasCode }}true{{ end -}}
{{- end -}}

{{/*
The init container that installs packages. It has the worker's variables and mounts, which may
configure a proxy or a CA.
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.installer.container" -}}
{{- $command := list "python3" "-I" "/installer/install.py" "/opt/packages" -}}
{{- if not .hasImage -}}
  {{- $command = append $command "--workers" -}}
{{- end -}}
{{- if hasKey .codeFiles "requirements.txt" -}}
  {{- $command = append $command "--requirements=/src/requirements.txt" -}}
{{- end -}}

{{- $env := dict -}}
{{- with .root.Values.workerDefaults.packageIndex.url -}}
  {{- $_ := set $env "PIP_INDEX_URL" . -}}
{{- end -}}
{{- with .root.Values.workerDefaults.packageIndex.existingSecret -}}
  {{- $_ := set $env "INDEX_USERNAME" (dict "secretKeyRef" (dict "name" . "key" "username")) -}}
  {{- $_ := set $env "INDEX_PASSWORD" (dict "secretKeyRef" (dict "name" . "key" "password")) -}}
{{- end -}}

- name: install
  terminationMessagePolicy: FallbackToLogsOnError
  {{- include "rabbitmq-workers.worker.container" (merge (dict "installCommand" $command "env" $env) .) | nindent 2 }}
{{- end -}}

{{/*
A file's key in a Secret, where slashes aren't allowed. The hash keeps a/b.py and a_b.py apart.
Usage: PATH
*/}}
{{- define "rabbitmq-workers.codeFiles.key" -}}
  {{ sha256sum . | trunc 8 }}-{{ regexReplaceAll "[^-.\\w]" . "_" | trunc -200 }}
{{- end -}}

{{/*
The data of a Secret with code files. It uses `quote`, because toJson would leave control
characters that YAML refuses. It escapes "<no value>", because Helm deletes that text from its
output.
Usage: MAP of paths to texts
*/}}
{{- define "rabbitmq-workers.codeFiles.data" -}}
stringData:
  {{- range $path, $text := . }}
  {{ include "rabbitmq-workers.codeFiles.key" $path }}: {{ quote $text | replace "<no value>" "\\x3cno value>" }}
  {{- end }}
{{- end -}}

{{/*
The `items` of a volume that mounts each key of codeFiles.data at its original path.
Usage: MAP of paths to texts
*/}}
{{- define "rabbitmq-workers.codeFiles.items" -}}
items:
  {{- range $path, $_ := . }}
  - key: {{ include "rabbitmq-workers.codeFiles.key" $path }}
    path: {{ toJson $path }}
  {{- end }}
{{- end -}}
