{{/*
The pod spec fields that all components share. Service links are off because a Service named
rabbitmq-node would set RABBITMQ_NODE_PORT, which the broker reads.
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.podSpec" -}}
serviceAccountName: {{ include "rabbitmq-workers.serviceAccountName" . | quote }}
automountServiceAccountToken: {{ .componentValues.serviceAccount.automount }}
enableServiceLinks: false
terminationGracePeriodSeconds: {{ int .componentValues.terminationGracePeriodSeconds }}
securityContext:
  {{- toYaml (.componentValues.podSecurityContext | default dict) | nindent 2 }}

{{- /* Server-side apply refuses a name that occurs twice. */}}
{{- $pullSecrets := list }}
{{- range concat ((.root.Values.global).imagePullSecrets | default list) .root.Values.imagePullSecrets }}
  {{- $pullSecrets = append $pullSecrets (kindIs "map" . | ternary . (dict "name" .)).name }}
{{- end }}
{{- with uniq $pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}

{{- with .componentValues.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .componentValues.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .componentValues.affinity }}
affinity:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .componentValues.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with .componentValues.topologySpreadConstraints }}
topologySpreadConstraints:
  {{- range . }}
  - {{ toYaml . | nindent 4 | trim }}
    {{- if not .labelSelector }}
    labelSelector:
      matchLabels:
        {{- include "rabbitmq-workers.selectorLabels" $ | nindent 8 }}
    {{- end }}
  {{- end }}
{{- end }}

{{- with .componentValues.dnsConfig }}
dnsConfig:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .componentValues.dnsPolicy }}
dnsPolicy: {{ . }}
{{- end }}
{{- with $aliases := .componentValues.hostAliases }}
{{- /* Server-side apply refuses an address that occurs twice. */}}
{{- $addresses := list }}
{{- range $aliases }}
  {{- $addresses = append $addresses .ip }}
{{- end }}
hostAliases:
  {{- range $ip := uniq $addresses }}
  {{- $hostnames := list }}
  {{- range $aliases }}
    {{- if eq .ip $ip }}
      {{- $hostnames = concat $hostnames .hostnames }}
    {{- end }}
  {{- end }}
  - ip: {{ quote $ip }}
    hostnames: {{ uniq $hostnames | toJson }}
  {{- end }}
{{- end }}

{{- with .componentValues.runtimeClassName }}
runtimeClassName: {{ quote . }}
{{- end }}
{{- /* In extraPodSpec, the schema refuses every field that the chart sets. */}}
{{- with .componentValues.extraPodSpec }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/*
Prints, as JSON, the part of extraPodSpec that a pod inherits along with a security context. Without
`hostUsers: false`, an inherited user 0 would be root on the node.
Usage: VALUES
*/}}
{{- define "rabbitmq-workers.inheritedPodSpec" -}}
  {{- pick (.extraPodSpec | default dict) "hostUsers" | toJson -}}
{{- end -}}

{{/*
A pod's labels and annotations. There is no version label, so a chart upgrade alone doesn't restart
the broker. Each entry of `checksums` becomes an annotation checksum/NAME, so that the pod restarts
when that content changes.
Usage: SCOPE ["labels" MAP] ["annotations" MAP] ["checksums" (dict NAME CONTENT)]
*/}}
{{- define "rabbitmq-workers.podMetadata" -}}
labels:
  {{- include "rabbitmq-workers.selectorLabels" . | nindent 2 }}
  {{- with merge (dict) (.labels | default dict) .componentValues.podLabels .root.Values.commonLabels }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- if or .checksums .annotations .componentValues.podAnnotations .root.Values.commonAnnotations }}
annotations:
  {{- range $name, $content := .checksums }}
  checksum/{{ $name }}: {{ include "rabbitmq-workers.text" $content | sha256sum }}
  {{- end }}
  {{- with merge (dict) (.annotations | default dict) .componentValues.podAnnotations .root.Values.commonAnnotations }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}
{{- end -}}

{{/*
The probes that are enabled in the values. A probe with its own handler has only the fields in the
values, as in a plain pod. Any other probe is merged over its default, or left out if it has none.
Usage: dict "componentValues" VALUES "defaults" (dict "startupProbe" MAP "readinessProbe" MAP "livenessProbe" MAP)
*/}}
{{- define "rabbitmq-workers.probes" -}}
  {{- $probes := dict -}}
  {{- range $name, $probe := pick .componentValues "startupProbe" "readinessProbe" "livenessProbe" -}}
    {{- $default := get $.defaults $name -}}
    {{- if pick $probe "httpGet" "exec" "tcpSocket" "grpc" -}}
      {{- $_ := set $probes $name $probe -}}
    {{- else if $default -}}
      {{- $_ := set $probes $name (merge (dict) $probe $default) -}}
    {{- end -}}
  {{- end -}}

  {{- with $probes -}}
    {{- toYaml . -}}
  {{- end -}}
{{- end -}}

{{/* A container's resources and securityContext. Usage: VALUES */}}
{{- define "rabbitmq-workers.resourcesAndSecurity" -}}
{{- with .resources -}}
resources:
  {{- toYaml . | nindent 2 }}
{{ end -}}
securityContext:
  {{- toYaml .securityContext | nindent 2 }}
{{- end -}}

{{/*
A container's `env`, merged from several maps. A later map wins, even with false or an empty string,
which `merge` would skip. Kubernetes expands $(NAME) only to an earlier variable. So the values with
a $(NAME) come last, beginning with those that another value refers to.
Usage: list MAP..., each from variable names to values. A value is a scalar, or a reference such as
{secretKeyRef: ...}, which may also be written as {valueFrom: {secretKeyRef: ...}}.
*/}}
{{- define "rabbitmq-workers.env" -}}
{{- $env := dict -}}
{{- range . -}}
  {{- range $name, $value := . -}}
    {{- $_ := set $env $name $value -}}
  {{- end -}}
{{- end -}}

{{- $order := dict "first" list "middle" list "last" list -}}
{{- range $name, $value := $env -}}
  {{- $place := "first" -}}
  {{- if toString $value | contains "$(" -}}
    {{- $isReferredTo := omit $env $name | toJson | contains (printf "$(%s)" $name) -}}
    {{- $place = $isReferredTo | ternary "middle" "last" -}}
  {{- end -}}
  {{- $_ := set $order $place (append (get $order $place) $name) -}}
{{- end -}}
env:
  {{- range $name, $value := $env }}
  {{- if kindIs "map" $value }}
  - name: {{ quote $name }}
    valueFrom:
      {{- $value.valueFrom | default $value | toYaml | nindent 6 }}
  {{- end }}
  {{- end }}
  {{- range $name := concat $order.first $order.middle $order.last }}
  {{- $value := get $env $name }}
  {{- if not (kindIs "map" $value) }}
  - name: {{ quote $name }}
    value: {{ include "rabbitmq-workers.text" $value | quote }}
  {{- end }}
  {{- end }}
{{- end -}}

{{/* Escapes a text for `env`, `command` or `args`, in which Kubernetes expands $(NAME) and $$. Usage: TEXT */}}
{{- define "rabbitmq-workers.unexpanded" -}}
  {{- toString . | replace "$" "$$" -}}
{{- end -}}

{{/* Prints "true" if extraVolumeMounts already mounts /tmp. Usage: SCOPE */}}
{{- define "rabbitmq-workers.hasCustomTmp" -}}
  {{- with .componentValues.extraVolumeMounts -}}
    {{- $mounts := include "rabbitmq-workers.rendered" (dict "root" $.root "value" .) -}}
    {{- if regexMatch "mountPath: *[\"']?/tmp/?[\"']? *(\n|$|,|})" $mounts }}true{{ end -}}
  {{- end -}}
{{- end -}}

{{/* Prints the name of the ServiceAccount that a component's pods use. Usage: SCOPE */}}
{{- define "rabbitmq-workers.serviceAccountName" -}}
  {{- if .componentValues.serviceAccount.create -}}
    {{- .componentValues.serviceAccount.name | default (include "rabbitmq-workers.componentName" .) -}}
  {{- else -}}
    {{- .componentValues.serviceAccount.name | default "default" -}}
  {{- end -}}
{{- end -}}

{{/*
An image reference. Callers must quote it: YAML would read [fd00::1]:5000 as the start of a list.
Usage: dict "root" $ "image" .Values.broker.image "tag" DEFAULT_TAG
*/}}
{{- define "rabbitmq-workers.image" -}}
  {{- /* As in Docker, the first part of a name is a host if it is localhost, or has a dot or a colon. */ -}}
  {{- $hostPattern := "^(localhost|[^/]*[.:][^/]*)/" -}}

  {{- /* A repository that starts with a host is a full name, so it doesn't get the default registry. */ -}}
  {{- $registry := .image.registry | default "" -}}
  {{- if and (eq $registry "docker.io") (regexMatch $hostPattern .image.repository) -}}
    {{- $registry = "" -}}
  {{- end -}}
  {{- $name := compact (list $registry .image.repository) | join "/" -}}

  {{- /* global.imageRegistry replaces only the registry's host. */ -}}
  {{- $mirror := (.root.Values.global).imageRegistry -}}
  {{- if and $mirror (ne (splitList "/" $mirror | first) (splitList "/" $name | first)) -}}
    {{- $name = printf "%s/%s" $mirror (regexReplaceAll $hostPattern $name "") -}}
  {{- end -}}

  {{- printf "%s:%s" $name (.image.tag | default .tag) -}}
  {{- with .image.digest -}}
    @{{ . }}
  {{- end -}}
{{- end -}}

{{/* The default tag of reconciler.image, which workers without an image also use. */}}
{{- define "rabbitmq-workers.pythonTag" }}3.15.3-slim{{ end -}}
