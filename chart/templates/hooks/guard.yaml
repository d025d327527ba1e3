{{- /*
The guard: a hook that refuses a harmful change, and moves queue replicas off the brokers that a
scale-down removes. It runs before the release's objects are updated. So it has its own ConfigMap of
code, and it sees the old Secrets, which match the running brokers.
*/ -}}
{{- include "rabbitmq-workers.facts" . -}}
{{- if .facts.hasReconciler -}}
{{- $events := .facts.isShared | ternary "pre-install,pre-upgrade,pre-rollback" "pre-upgrade,pre-rollback" -}}
{{- $annotations := include "rabbitmq-workers.hookFiles" (dict "hook" $events "weight" -1) | fromYaml -}}

{{- $guard := include "rabbitmq-workers.componentName" (dict "root" . "component" "guard") -}}
{{- $configMaps := dict $guard "{common,brokers,guard}/*" -}}
{{- if .facts.isShared -}}
  {{- $configMaps = include "rabbitmq-workers.reconciler.configMaps" $guard | fromYaml -}}
{{- end -}}

{{- range $name, $packages := $configMaps }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $metadata := dict "root" $ "component" "guard" "name" $name "annotations" $annotations }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
data:
  {{- include "rabbitmq-workers.reconciler.code" (dict "root" $ "packages" $packages) | trim | nindent 2 }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $name := printf "%s-guard-state" .facts.fullname }}
  {{- $metadata := dict "root" . "component" "guard" "name" $name "annotations" $annotations }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
{{- if .facts.isShared }}
{{ include "rabbitmq-workers.state.data" . }}
{{- else }}
data:
  desired.json: {{ include "rabbitmq-workers.guard.state" .facts.state.desired | toYaml | indent 2 | trim }}
{{- end }}

{{- range include "rabbitmq-workers.guard.jobs" . | fromYamlArray }}
{{- $spec := include "rabbitmq-workers.guard.spec" (dict "root" $ "job" . "configMaps" $configMaps) }}
{{- $name := include "rabbitmq-workers.hookName" (dict "root" $ "suffix" .name "spec" $spec) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* Weight 1 runs the guard last: once it has removed brokers, no other hook may refuse the change. */}}
  {{- $hook := dict "root" $ "hook" .events "weight" 1 "logs" "hook-succeeded,hook-failed" }}
  {{- $annotations := include "rabbitmq-workers.hookJob" $hook | fromYaml }}
  {{- $metadata := dict "root" $ "component" "guard" "name" $name "annotations" $annotations }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
spec:
  {{- $spec | nindent 2 }}
{{- end }}
{{- end }}

{{/* The spec of a guard's Job. Usage: dict "root" $ "job" (an entry of guard.jobs) "configMaps" MAP */}}
{{- define "rabbitmq-workers.guard.spec" -}}
{{- $values := .root.facts.preHook -}}
{{- $scope := dict "root" .root "component" "guard" "componentValues" $values -}}
{{ include "rabbitmq-workers.hookRetries" . }}
activeDeadlineSeconds: {{ if .job.mayShrink }}3600{{ else }}300{{ end }}
# Helm keeps a failed Job, and `kubectl apply` keeps all.
ttlSecondsAfterFinished: 3600
template:
  metadata:
    {{- include "rabbitmq-workers.podMetadata" $scope | nindent 4 }}
  spec:
    restartPolicy: Never
    {{- include "rabbitmq-workers.podSpec" $scope | nindent 4 }}
    {{- if .job.mayShrink }}
    initContainers:
      {{- /*
      The guard gets 25% of one container's limits and its sidecar 75%, so that a ResourceQuota on limits
      is less likely to block a rollback. Requests aren't split: each container asks for the full amount.
      */}}
      {{- $guardShare := dict "componentValues" $scope.componentValues "share" 0.25 }}
      {{- $sidecarShare := dict "componentValues" $scope.componentValues "share" 0.75 }}
      {{- $values = include "rabbitmq-workers.guard.scaleLimits" $guardShare | fromJson }}
      {{- $sidecar := include "rabbitmq-workers.guard.scaleLimits" $sidecarShare | fromJson }}
      {{- include "rabbitmq-workers.tools.container" (dict "root" .root "componentValues" $sidecar) | nindent 6 }}
        # A sidecar: it ends with the main container.
        restartPolicy: Always
    {{- end }}
    containers:
      - name: guard
        {{- include "rabbitmq-workers.reconciler.image" .root | nindent 8 }}
        command: {{ toJson .job.command }}
        {{- $env := include "rabbitmq-workers.guard.env" .root | fromYaml }}
        {{- include "rabbitmq-workers.env" (list $env (dict "PYTHONPATH" "/code")) | nindent 8 }}
        {{- include "rabbitmq-workers.resourcesAndSecurity" $values | nindent 8 }}
        volumeMounts:
          - name: code
            mountPath: /code/admin
          - name: secrets
            mountPath: /run/secrets/rabbitmq
          {{- if .job.mayShrink }}
          - name: tools
            mountPath: /run/tools
          {{- end }}
    volumes:
      {{- include "rabbitmq-workers.reconciler.codeVolume" (pick . "root" "configMaps") | nindent 6 }}
      - name: secrets
        projected:
          sources:
            {{- include "rabbitmq-workers.guard.sources" .root | trim | nindent 12 }}
      {{- if .job.mayShrink }}
      {{- include "rabbitmq-workers.tools.volumes" .root | nindent 6 }}
      {{- end }}
{{- end -}}
