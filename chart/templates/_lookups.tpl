{{/*
Helpers that read objects from the cluster. Under `helm template` and Argo CD, `lookup` returns
nothing. So every caller of these helpers, or of `lookup`, must work with an empty result.
*/}}

{{/* Prints one decoded value of a Secret, or nothing. Usage: dict "root" $ "name" NAME "key" KEY */}}
{{- define "rabbitmq-workers.lookup.secretValue" -}}
  {{- lookup "v1" "Secret" .root.Release.Namespace .name | dig "data" .key "" | b64dec -}}
{{- end -}}

{{/*
Prints the value that one entry of envFrom gives to an environment variable, or nothing.
Usage: dict "root" $ "source" ENTRY "name" VARIABLE
*/}}
{{- define "rabbitmq-workers.lookup.variable" -}}
  {{- $prefix := .source.prefix | default "" -}}
  {{- if hasPrefix $prefix .name -}}
    {{- $key := trimPrefix $prefix .name -}}
    {{- with (.source.secretRef).name -}}
      {{- include "rabbitmq-workers.lookup.secretValue" (dict "root" $.root "name" (toString .) "key" $key) -}}
    {{- end -}}
    {{- with (.source.configMapRef).name -}}
      {{- lookup "v1" "ConfigMap" $.root.Release.Namespace (toString .) | dig "data" $key "" -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* Prints this release's StatefulSets, also those of other charts in it, as a JSON array. Usage: root */}}
{{- define "rabbitmq-workers.lookup.releaseStatefulSets" -}}
  {{- $found := list -}}
  {{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items -}}
    {{- if eq (dig "metadata" "labels" "app.kubernetes.io/instance" "" .) $.Release.Name -}}
      {{- $found = append $found . -}}
    {{- end -}}
  {{- end -}}
  {{- toJson $found -}}
{{- end -}}

{{/*
Prints the main container of each Deployment and CronJob that this chart has in the release, as JSON,
by component. It goes by the chart's label, which `nameOverride` doesn't change.
Usage: root
*/}}
{{- define "rabbitmq-workers.lookup.workloads" -}}
  {{- $deployments := (lookup "apps/v1" "Deployment" .Release.Namespace "").items | default list -}}
  {{- $cronJobs := (lookup "batch/v1" "CronJob" .Release.Namespace "").items | default list -}}
  {{- $chart := printf "^%s-v?[0-9]" (regexQuoteMeta .Chart.Name) -}}

  {{- $found := dict -}}
  {{- range concat $cronJobs $deployments -}}
    {{- $labels := .metadata.labels | default dict -}}
    {{- $isInRelease := eq (get $labels "app.kubernetes.io/instance") $.Release.Name -}}
    {{- $isOurs := regexMatch $chart (get $labels "helm.sh/chart") -}}
    {{- if and $isInRelease $isOurs -}}
      {{- $component := get $labels "app.kubernetes.io/component" -}}
      {{- range (.spec.jobTemplate | default .).spec.template.spec.containers -}}
        {{- if eq .name $component -}}
          {{- $_ := set $found $component (pick . "image" "env") -}}
        {{- end -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- toJson $found -}}
{{- end -}}

{{/*
Prints "true" if a ready pod of a worker's Deployment has an environment variable.
Usage: dict "worker" SCOPE "variable" {name, value}
*/}}
{{- define "rabbitmq-workers.lookup.hasReadyPodWith" -}}
  {{- $selector := include "rabbitmq-workers.selectorLabels" .worker | fromYaml -}}
  {{- range (lookup "apps/v1" "ReplicaSet" .worker.root.Release.Namespace "").items -}}
    {{- $labels := .metadata.labels | default dict -}}
    {{- $isOfWorker := deepEqual $labels (merge (dict) $selector $labels) -}}
    {{- if and $isOfWorker (dig "status" "readyReplicas" 0 .) -}}
      {{- if has $.variable ((first .spec.template.spec.containers).env | default list) }}true{{ end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* Prints "true" while the Job of this release's guard runs. Usage: root */}}
{{- define "rabbitmq-workers.lookup.hasRunningGuard" -}}
  {{- range (lookup "batch/v1" "Job" .Release.Namespace "").items -}}
    {{- $labels := .metadata.labels | default dict -}}
    {{- $isInRelease := eq (get $labels "app.kubernetes.io/instance") $.Release.Name -}}
    {{- $isGuard := eq (get $labels "app.kubernetes.io/component") "guard" -}}
    {{- if and $isInRelease $isGuard (dig "status" "active" 0 .) }}true{{ end -}}
  {{- end -}}
{{- end -}}

{{/*
Prints "true" if `lookup` reaches a real cluster. A real API server puts a resourceVersion on every
list, even for a namespace that doesn't exist yet.
Usage: root
*/}}
{{- define "rabbitmq-workers.lookup.hasCluster" -}}
  {{- $deployments := lookup "apps/v1" "Deployment" .Release.Namespace "" -}}
  {{- if dig "metadata" "resourceVersion" "" $deployments }}true{{ end -}}
{{- end -}}
