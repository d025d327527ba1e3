{{/*
Parts of the reconciler's pods. These are all the pods that run charts/runtime/admin: the reconciler
itself, the guard, await, and the doctor of `helm test`.
*/}}

{{/* The container's image and imagePullPolicy. Usage: root */}}
{{- define "rabbitmq-workers.reconciler.image" -}}
{{- $image := .Values.reconciler.image -}}
{{- $defaultTag := include "rabbitmq-workers.pythonTag" . -}}
image: {{ include "rabbitmq-workers.image" (dict "root" . "image" $image "tag" $defaultTag) | quote }}
imagePullPolicy: {{ $image.pullPolicy }}
{{- end -}}

{{/*
The ConfigMaps with the modules that `python3 -m admin` needs, as a YAML map of names to globs. There
are two, because a client-side `kubectl apply` copies each into an annotation of at most 256 KiB.
Usage: the first ConfigMap's name
*/}}
{{- define "rabbitmq-workers.reconciler.configMaps" -}}
{{ . }}: "{*,brokers/*,commands/*,common/*,reconciler/*}"
{{ . }}-topology: "topology/*"
{{- end -}}

{{/*
The code, as a ConfigMap's data. A key can't hold a slash, so reconciler.codeVolume restores the paths.
Usage: dict "root" $ "packages" GLOB
*/}}
{{- define "rabbitmq-workers.reconciler.code" -}}
{{- range $path, $bytes := .root.Subcharts.runtime.Files.Glob (printf "admin/%s.{py,sh}" .packages) }}
{{ trimPrefix "admin/" $path | replace "/" "." }}: |
  {{- toString $bytes | trim | nindent 2 }}
{{- end }}
{{- end -}}

{{/* The volume that mounts the data of reconciler.code. Usage: dict "root" $ "configMaps" MAP of names to globs */}}
{{- define "rabbitmq-workers.reconciler.codeVolume" -}}
- name: code
  projected:
    sources:
      {{- range $name, $packages := .configMaps }}
      - configMap:
          name: {{ $name }}
          items:
            {{- range $path, $_ := $.root.Subcharts.runtime.Files.Glob (printf "admin/%s.{py,sh}" $packages) }}
            - key: {{ trimPrefix "admin/" $path | replace "/" "." }}
              path: {{ trimPrefix "admin/" $path }}
            {{- end }}
      {{- end }}
{{- end -}}

{{/*
The environment variables that tell the reconciler's code how to reach the management API, as YAML.
Usage: dict "root" $ "host" (a name of the Service)
*/}}
{{- define "rabbitmq-workers.reconciler.managementEnv" -}}
{{- $facts := .root.facts -}}
{{- if $facts.isShared -}}
{{- $external := .root.Values.externalBroker -}}
{{- with $external.management.url }}
MANAGEMENT_URL: {{ include "rabbitmq-workers.unexpanded" . | quote }}
{{- end }}
{{- with $external.tls.serverName }}
MANAGEMENT_SERVER_NAME: {{ quote . }}
{{- end }}
{{- else -}}
{{- $api := $facts.management -}}
MANAGEMENT_URL: {{ printf "%s://%s:%v%s" $api.scheme .host $api.number $api.path | quote }}
DEFAULT_ADMINISTRATOR: {{ include "rabbitmq-workers.unexpanded" .root.Values.broker.auth.username | quote }}
{{- if eq $api.scheme "https" }}
MANAGEMENT_SERVER_NAME: {{ $facts.tls.serverName | default $facts.broker | quote }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
The helpers below print sources for the projected volume `secrets`. Each source is optional, so that
the program starts even without it, and can say what is missing.
*/}}

{{/* One key of a Secret. Usage: dict "secret" NAME "key" KEY "path" FILE */}}
{{- define "rabbitmq-workers.reconciler.keySource" }}
- secret:
    name: {{ quote .secret }}
    optional: true
    items:
      - key: {{ quote .key }}
        path: {{ .path }}
{{- end -}}

{{/* The credentials and CA for an external broker, and the URL that names the workers' virtual host. Usage: root */}}
{{- define "rabbitmq-workers.reconciler.externalSources" -}}
{{- with .Values.externalBroker }}
- secret:
    name: {{ quote .management.existingSecret }}
    optional: true
    items:
      {{- range $name, $key := .management.secretKeys }}
      - key: {{ quote $key }}
        path: management/{{ $name }}
      {{- end }}
{{- if and .tls.existingSecret .tls.secretKeys.ca }}
{{- $ca := dict "secret" .tls.existingSecret "key" .tls.secretKeys.ca "path" "ca.crt" }}
{{- include "rabbitmq-workers.reconciler.keySource" $ca }}
{{- end }}
{{- if and .existingSecret (not .url) }}
{{- $url := dict "secret" .existingSecret "key" .secretKeys.url "path" "workers-url" }}
{{- include "rabbitmq-workers.reconciler.keySource" $url }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The Erlang cookie. Usage: root */}}
{{- define "rabbitmq-workers.reconciler.cookieSource" -}}
  {{- $cookie := dict "secret" .facts.auth.secret "key" .facts.auth.keys.erlangCookie "path" "erlang-cookie" }}
  {{- include "rabbitmq-workers.reconciler.keySource" $cookie }}
{{- end -}}

{{/* One user's name and password. Usage: dict "root" $ "role" (a key of `.facts.users`) */}}
{{- define "rabbitmq-workers.reconciler.credentialsSource" -}}
{{- with (get .root.facts.users .role).credentials }}
- secret:
    name: {{ quote .secret }}
    optional: true
    items:
      - key: {{ quote .usernameKey }}
        path: users/{{ $.role }}/username
      - key: {{ quote .passwordKey }}
        path: users/{{ $.role }}/password
{{- end }}
{{- end -}}

{{/* The CA of the release's own broker, if it uses TLS. Usage: root */}}
{{- define "rabbitmq-workers.reconciler.caSource" -}}
  {{- if and .Values.broker.tls.enabled .facts.tls.keys.ca }}
    {{- $ca := dict "secret" .facts.tls.server "key" .facts.tls.keys.ca "path" "ca.crt" }}
    {{- include "rabbitmq-workers.reconciler.keySource" $ca }}
  {{- end }}
{{- end -}}
