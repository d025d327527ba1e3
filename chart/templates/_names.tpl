{{/*
Most helpers take a SCOPE, which identifies a component:
  dict "root" $ "component" "broker" "values" .Values.broker
*/}}

{{- define "rabbitmq-workers.name" -}}
{{- .Values.nameOverride | default .Chart.Name | trunc 63 | trimAll "-_." -}}
{{- end -}}

{{/*
The prefix of every object's name. <fullname>-broker must fit in 52 characters, because Kubernetes appends a hash to it
in a 63-character label. To keep subchart aliases apart, truncated names end in a hash, and an alias is only omitted if
it equals the release name.
*/}}
{{- define "rabbitmq-workers.fullname" -}}
{{- $name := include "rabbitmq-workers.name" . -}}
{{- $isAlias := ne .Chart.Name "rabbitmq-workers" -}}
{{- $release := printf "%s-%s" .Release.Name $name -}}
{{- if or (eq $name .Release.Name) (and (not $isAlias) (contains $name .Release.Name)) -}}
{{- $release = .Release.Name -}}
{{- end -}}
{{- $full := .Values.fullnameOverride | default $release | lower | replace "." "-" | replace "_" "-" | trimSuffix "-" -}}
{{- if gt (len $full) 45 -}}
{{- $full = printf "%s-%s" (trunc 36 $full | trimSuffix "-") (sha256sum $full | trunc 8) -}}
{{- end -}}
{{- $full -}}
{{- end -}}

{{/* Usage: include "rabbitmq-workers.componentName" (dict "root" $ "component" "broker" ["suffix" "nodes"]) */}}
{{- define "rabbitmq-workers.componentName" -}}
{{- .root.facts.fullname }}-{{ .component }}{{ with .suffix }}-{{ . }}{{ end -}}
{{- end -}}

{{/*
A name for a Job or Pod. Both are immutable, so under `kubectl apply` new content needs a new name.
Usage: dict "root" $ "suffix" "await" "content" TEXT
*/}}
{{- define "rabbitmq-workers.hashedName" -}}
{{- printf "%s-%s" .root.facts.fullname .suffix | trunc 54 | trimSuffix "-" }}-{{ sha256sum .content | trunc 8 -}}
{{- end -}}

{{/* The annotations of an object that outlives its values and its release, under Helm and under Argo CD. */}}
{{- define "rabbitmq-workers.keep" -}}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-options: Prune=false,Delete=false
argocd.argoproj.io/compare-options: IgnoreExtraneous
{{- end -}}

{{/* Labels that select every pod in the release. Usage: root */}}
{{- define "rabbitmq-workers.releaseLabels" -}}
app.kubernetes.io/name: {{ include "rabbitmq-workers.name" . | quote }}
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end -}}

{{/* Sets `.facts.releaseLabels`, `labels` and `labelsText`. */}}
{{- define "rabbitmq-workers.facts.labels" -}}
{{- $_ := set .facts "releaseLabels" (include "rabbitmq-workers.releaseLabels" .) -}}
{{- $_ := set .facts "labels" (merge (dict) .Values.commonLabels (dict
      "app.kubernetes.io/part-of" .Chart.Name
      "app.kubernetes.io/version" .Chart.AppVersion
      "app.kubernetes.io/managed-by" .Release.Service
      "helm.sh/chart" (printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_."))) -}}
{{- $_ := set .facts "labelsText" (toYaml .facts.labels) -}}
{{- end -}}

{{/* Labels that select a component's pods. Selectors are immutable, so never add to these. Usage: SCOPE */}}
{{- define "rabbitmq-workers.selectorLabels" -}}
{{ .root.facts.releaseLabels }}
app.kubernetes.io/component: {{ quote .component }}
{{- end -}}

{{/*
name, namespace, labels and annotations of an object. Helm would add the namespace itself, but kustomize doesn't.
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
