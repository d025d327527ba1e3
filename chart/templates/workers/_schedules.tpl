{{/* The name of a schedule's CronJob. Kubernetes allows 52 characters. Usage: list $ KEY */}}
{{- define "rabbitmq-workers.schedule.name" -}}
{{- $name := printf "%s-%s" (first .).facts.fullname (last . | lower | replace "_" "-" | trimAll "-") -}}
{{- if gt (len $name) 52 }}{{ trunc 43 $name | trimAll "-" }}-{{ sha256sum $name | trunc 8 }}{{ else }}{{ $name }}{{ end -}}
{{- end -}}

{{/*
The pod that publishes a tick. It has a consumer's image, login and nodes, but neither its code nor its secrets.
Usage: dict "worker" SCOPE "args" LIST
*/}}
{{- define "rabbitmq-workers.schedule.pod" -}}
{{- $worker := .worker -}}
{{- $root := $worker.root -}}
{{- $values := omit $worker.values "envFrom" "topologySpreadConstraints" -}}
{{- $_ := set $values "affinity" (pick ($values.affinity | default dict) "nodeAffinity") -}}
{{- $_ := set $values "resources" $root.facts.resources.reconciler -}}
{{- $_ := set $values "serviceAccount" (set (deepCopy $values.serviceAccount) "automount" false) -}}

{{- /* Only what it takes to install `workers` and to connect. */ -}}
{{- $env := pick (include "rabbitmq-workers.worker.settings" $worker | fromYaml) "MQ_APP_ID" "MQ_SECRETS_DIR" "MQ_CONNECT_TIMEOUT" -}}
{{- range $name, $value := $values.env -}}
{{- if regexMatch "^(MQ_|PIP_|SSL_CERT_|(PYTHON)?PATH$|(?i:https?|no)_(?i:proxy)$)" $name }}{{ $_ := set $env $name $value }}{{ end -}}
{{- end -}}
{{- $_ := set $values "env" $env -}}
{{- range $key := list "extraVolumes" "extraVolumeMounts" -}}
{{- $needed := list -}}
{{- range include "rabbitmq-workers.rendered" (dict "root" $worker.root "value" (get $values $key)) | fromYamlArray -}}
{{- if include "rabbitmq-workers.worker.needsVolume" (dict "worker" $worker "name" .name) }}{{ $needed = append $needed . }}{{ end -}}
{{- end -}}
{{- $_ := set $values $key $needed -}}
{{- end -}}

{{- $scope := dict "root" $root "values" $values "codeFiles" dict "installs" (not $worker.hasImage) -}}
{{- range $key, $value := omit $worker "root" "values" "codeFiles" "installs" }}{{ $_ := set $scope $key $value }}{{ end -}}
{{- $volumes := include "rabbitmq-workers.worker.volumes" $scope -}}
{{- /* The volumes have the login of this Secret. Its other keys are the app's. */ -}}
{{- $_ := unset $values "existingSecret" -}}
{{- $job := dict "JOB_NAME" (dict "fieldRef" (dict "fieldPath" "metadata.labels['job-name']")) -}}
{{- $environment := include "rabbitmq-workers.worker.environment" (merge (dict "env" $job) $scope) -}}
metadata:
  {{- include "rabbitmq-workers.podMetadata" (dict "root" $root "component" "schedule" "values" $values) | nindent 2 }}
spec:
  {{- include "rabbitmq-workers.podSpec" $scope | nindent 2 }}
  restartPolicy: OnFailure
  {{- if $scope.installs }}
  initContainers:
    {{- include "rabbitmq-workers.installer.container" $scope | nindent 4 }}
  {{- end }}
  containers:
    - name: tick
      {{- include "rabbitmq-workers.worker.container" (merge (dict "command" "tick" "environment" $environment) $scope) | nindent 6 }}
      args: {{ prepend .args "--job=$(JOB_NAME)" | toJson }}
  volumes:
    {{- $volumes | trim | nindent 4 }}
{{- end -}}
