{{- /*
The guard: a hook that refuses a harmful change, and moves queue replicas off the brokers that a
scale-down removes. It runs before the release's objects are updated. So it has its own ConfigMap of
code, and it sees the old Secrets, which match the running brokers.
*/ -}}
{{- include "rabbitmq-workers.facts" . -}}
{{- if .facts.hasReconciler -}}
{{- $scope := dict "root" . "component" "guard" "values" .facts.preHook -}}
{{- $events := .facts.isShared | ternary "pre-install,pre-upgrade" "pre-upgrade,pre-rollback" -}}
{{- $annotations := include "rabbitmq-workers.hookFiles" (dict "hook" $events "weight" -1) | fromYaml -}}
{{- $guard := include "rabbitmq-workers.componentName" $scope -}}
{{- $configMaps := dict $guard "{common,brokers,guard}/*" -}}
{{- if .facts.isShared }}{{ $configMaps = include "rabbitmq-workers.admin.configMaps" $guard | fromYaml }}{{ end -}}
{{- $code := include "rabbitmq-workers.admin.codeVolume" (dict "root" . "configMaps" $configMaps) -}}
{{- $image := include "rabbitmq-workers.admin.image" . -}}
{{- $env := include "rabbitmq-workers.guard.env" . -}}
{{- $sources := include "rabbitmq-workers.guard.sources" . | trim -}}
{{- range $name, $packages := $configMaps }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "guard" "name" $name "annotations" $annotations) | nindent 2 }}
data:
  {{- include "rabbitmq-workers.admin.code" (dict "root" $ "packages" $packages) | trim | nindent 2 }}
{{- end }}
{{- if .facts.isShared }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "guard" "annotations" $annotations) | nindent 2 }}
type: Opaque
{{ dict "desired.json" .facts.state.desired "release.json" .facts.state.release | include "rabbitmq-workers.stringData" }}
{{- end }}

{{- range include "rabbitmq-workers.guard.jobs" . | fromYamlArray }}
{{- $values := $scope.values }}
{{- $tools := "" }}
{{- $toolsVolumes := "" }}
{{- if .mayShrink }}
{{- /*
The guard gets 25% of one container's limits and its sidecar 75%, so that a ResourceQuota on limits
is less likely to block a rollback. Requests aren't split: each container asks for the full amount.
*/}}
{{- $values = include "rabbitmq-workers.guard.scaleLimits" (dict "values" $scope.values "percent" 25) | fromJson }}
{{- $toolsValues := include "rabbitmq-workers.guard.scaleLimits" (dict "values" $scope.values "percent" 75) | fromJson }}
{{- $tools = include "rabbitmq-workers.tools.container" (dict "root" $ "values" $toolsValues) }}
{{- $toolsVolumes = include "rabbitmq-workers.tools.volumes" $ }}
{{- end }}
{{- $inputs := print (include "rabbitmq-workers.hookInputs" $scope) .command $image $env $code $sources $tools $toolsVolumes }}
{{- $name := include "rabbitmq-workers.hashedName" (dict "root" $ "suffix" .name "content" $inputs) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- /*
  Weight 1 runs the guard last: once it has removed brokers, no other hook may refuse the change.
  */}}
  {{- $annotations := include "rabbitmq-workers.hookJob" (dict "root" $ "hook" .events "weight" 1 "logs" "hook-succeeded,hook-failed") | fromYaml }}
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "guard" "name" $name "annotations" $annotations) | nindent 2 }}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: {{ if .mayShrink }}3600{{ else }}300{{ end }}
  # Helm keeps a failed Job, and `kubectl apply` keeps all.
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      {{- include "rabbitmq-workers.podMetadata" $scope | nindent 6 }}
    spec:
      restartPolicy: Never
      {{- include "rabbitmq-workers.podSpec" $scope | nindent 6 }}
      {{- if .mayShrink }}
      initContainers:
        {{- $tools | nindent 8 }}
          # A sidecar: it ends with the main container.
          restartPolicy: Always
      {{- end }}
      containers:
        - name: guard
          {{- $image | nindent 10 }}
          command: {{ toJson .command }}
          {{- include "rabbitmq-workers.env" (list (fromYaml $env) (dict "PYTHONPATH" "/code")) | nindent 10 }}
          {{- include "rabbitmq-workers.resourcesAndSecurity" $values | nindent 10 }}
          volumeMounts:
            - name: code
              mountPath: /code/admin
            - name: secrets
              mountPath: /run/secrets/rabbitmq
            {{- if .mayShrink }}
            - name: tools
              mountPath: /run/tools
            {{- end }}
      volumes:
        {{- $code | nindent 8 }}
        - name: secrets
          projected:
            sources:
              {{- $sources | nindent 14 }}
        {{- if .mayShrink }}
        {{- $toolsVolumes | nindent 8 }}
        {{- end }}
{{- end }}
{{- end }}
