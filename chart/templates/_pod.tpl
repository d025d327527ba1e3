{{/*
The part of a pod's spec that every component has. Service links are off: for a Service called rabbitmq-node they
would set RABBITMQ_NODE_PORT, which the broker reads as its own. Usage: SCOPE ["podSecurityContext" MAP]
*/}}
{{- define "rabbitmq-workers.podSpec" -}}
serviceAccountName: {{ include "rabbitmq-workers.serviceAccountName" . | quote }}
automountServiceAccountToken: {{ .values.serviceAccount.automount }}
enableServiceLinks: false
terminationGracePeriodSeconds: {{ int .values.terminationGracePeriodSeconds }}
securityContext:
  {{- toYaml (.podSecurityContext | default .values.podSecurityContext | default dict) | nindent 2 }}
{{- with concat (.root.Values.global.imagePullSecrets | default list) .root.Values.imagePullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ if kindIs "map" . }}{{ quote .name }}{{ else }}{{ quote . }}{{ end }}
  {{- end }}
{{- end }}
{{- with .values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .values.affinity }}
affinity:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with .values.topologySpreadConstraints }}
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
{{- with .values.hostAliases }}
hostAliases:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .values.dnsConfig }}
dnsConfig:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/*
labels and annotations of a component's pods. No version among them: a new chart that changes nothing else must not
restart the broker. Usage: SCOPE "fingerprints" (dict "address" TEXT), what the pods must be replaced for
*/}}
{{- define "rabbitmq-workers.podMetadata" -}}
labels:
  {{- include "rabbitmq-workers.selectorLabels" . | nindent 2 }}
  {{- with merge (dict) .values.podLabels .root.Values.commonLabels }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- if or .fingerprints .values.podAnnotations .root.Values.commonAnnotations }}
annotations:
  {{- range $name, $content := .fingerprints }}
  checksum/{{ $name }}: {{ include "rabbitmq-workers.text" $content | sha256sum }}
  {{- end }}
  {{- with merge (dict) .values.podAnnotations .root.Values.commonAnnotations }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}
{{- end -}}

{{/*
Those probes that the values have; `asks` says how where they do not.
Usage: dict "values" VALUES "asks" (dict "startupProbe" MAP "readinessProbe" MAP "livenessProbe" MAP)
*/}}
{{- define "rabbitmq-workers.probes" -}}
{{- $probes := dict -}}
{{- range $name, $asks := .asks -}}
{{- with get $.values $name -}}
{{- $own := pick . "httpGet" "exec" "tcpSocket" "grpc" -}}
{{- $_ := set $probes $name (empty $own | ternary (merge (dict) . $asks) .) -}}
{{- end -}}
{{- end -}}
{{- with $probes }}{{ toYaml . }}{{ end -}}
{{- end -}}

{{/* What a container may use and do. Usage: VALUES */}}
{{- define "rabbitmq-workers.confinement" -}}
{{- $fields := dict "securityContext" .securityContext -}}
{{- with .resources }}{{ $_ := set $fields "resources" . }}{{ end -}}
{{- toYaml $fields -}}
{{- end -}}

{{/* A container's env from a map of names to values, or to what goes under valueFrom, with or without that word. */}}
{{- define "rabbitmq-workers.env" -}}
env:
  {{- range $name, $value := . }}
  - name: {{ quote $name }}
    {{- if kindIs "map" $value }}
    valueFrom:
      {{- $value.valueFrom | default $value | toYaml | nindent 6 }}
    {{- else }}
    value: {{ include "rabbitmq-workers.text" $value | quote }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Whether the values mount something at /tmp themselves: "true" or nothing. Usage: SCOPE */}}
{{- define "rabbitmq-workers.hasOwnTmp" -}}
{{- with .values.extraVolumeMounts -}}
{{- $mounts := include "rabbitmq-workers.rendered" (dict "root" $.root "value" .) -}}
{{- regexMatch "mountPath: *[\"']?/tmp/?[\"']? *(\n|$|,|})" $mounts | ternary "true" "" -}}
{{- end -}}
{{- end -}}

{{/* Usage: include "rabbitmq-workers.serviceAccountName" SCOPE */}}
{{- define "rabbitmq-workers.serviceAccountName" -}}
{{- if .values.serviceAccount.create -}}
{{- .values.serviceAccount.name | default (include "rabbitmq-workers.componentName" .) -}}
{{- else -}}
{{- .values.serviceAccount.name | default "default" -}}
{{- end -}}
{{- end -}}

{{/* Usage: SCOPE */}}
{{- define "rabbitmq-workers.serviceAccount" -}}
{{- if .values.serviceAccount.create -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (dict
        "name" (include "rabbitmq-workers.serviceAccountName" .)
        "annotations" .values.serviceAccount.annotations
      ) .) | nindent 2 }}
automountServiceAccountToken: false
{{- end -}}
{{- end -}}

{{/*
A version may have a plus sign, and a tag may not: Helm writes it as an underscore where it pushes a chart.
Usage: include "rabbitmq-workers.image" (dict "root" $ "image" .Values.broker.image "tag" "the default tag")
*/}}
{{- define "rabbitmq-workers.image" -}}
{{- $registry := .root.Values.global.imageRegistry | default .image.registry -}}
{{- $name := compact (list $registry .image.repository) | join "/" -}}
{{- printf "%s:%s" $name (.image.tag | default (replace "+" "_" .tag)) -}}
{{- with .image.digest }}@{{ . }}{{ end -}}
{{- end -}}
