{{- /*
The await hook makes Helm wait until the brokers are updated and match the values. It prints what
the brokers refused, and what is left over on them.
*/ -}}
{{- include "rabbitmq-workers.facts" . -}}
{{- if .facts.hasReconciler -}}
{{- $revision := toJson .facts.revision -}}
{{- $service := include "rabbitmq-workers.hashedName" (dict "root" . "suffix" "rollout" "content" $revision) -}}

{{- range $suffix, $events := dict "await" "post-install,post-upgrade" "rollback-await" "post-rollback" }}
{{- $spec := include "rabbitmq-workers.await.spec" (dict "root" $ "events" $events "service" $service) }}
{{- $name := include "rabbitmq-workers.hookName" (dict "root" $ "suffix" $suffix "spec" $spec) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- $hook := dict "root" $ "hook" $events "logs" "hook-succeeded,hook-failed" }}
  {{- $annotations := include "rabbitmq-workers.hookJob" $hook | fromYaml }}
  {{- /*
  Argo CD skips this hook. As a PostSync hook, it would keep a bad sync running until the hook can
  start, and so block the next sync, which reverts the mistake.
  */}}
  {{- $_ := set $annotations "argocd.argoproj.io/hook" "Skip" }}
  {{- $metadata := dict "root" $ "component" "await" "name" $name "annotations" $annotations }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
spec:
  {{- $spec | nindent 2 }}
{{- end }}

{{- if .Values.broker.enabled }}
---
# Lists the brokers that are updated and ready, for the Jobs above.
apiVersion: v1
kind: Service
metadata:
  {{- $annotations := dict
        "helm.sh/hook" "post-install,post-upgrade,post-rollback"
        "helm.sh/hook-weight" "-1"
        "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded"
        "argocd.argoproj.io/hook" "Skip" }}
  {{- /* Each revision of the brokers gets its own name, or a DNS cache could answer with the old ones. */}}
  {{- $metadata := dict "root" . "component" "await" "name" $service "annotations" $annotations }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
spec:
  clusterIP: None
  {{- include "rabbitmq-workers.broker.ipFamilies" .Values.broker.service }}
  selector:
    {{- include "rabbitmq-workers.selectorLabels" (dict "root" . "component" "broker") | nindent 4 }}
    {{- toYaml .facts.revision | nindent 4 }}
  ports:
    - name: epmd
      port: 4369
      targetPort: epmd
{{- end }}
{{- end }}

{{/*
A hook that fails, or outlasts Helm's --timeout, leaves the release in pending-rollback. So the Job
after a rollback has a short timeout, and only reports.
Usage: dict "root" $ "events" EVENTS "service" NAME
*/}}
{{- define "rabbitmq-workers.await.spec" -}}
{{- $root := .root -}}
{{- $scope := dict "root" $root "component" "await" "componentValues" $root.facts.reconcilerPod -}}
{{- $isRollback := eq .events "post-rollback" -}}
{{- $timeout := int $root.Values.reconciler.timeoutSeconds -}}
{{- if $isRollback -}}
  {{- $timeout = min $timeout 120 -}}
{{- end -}}

{{ include "rabbitmq-workers.hookRetries" . }}
activeDeadlineSeconds: {{ add $timeout 300 }}
ttlSecondsAfterFinished: 3600
template:
  metadata:
    {{- include "rabbitmq-workers.podMetadata" $scope | nindent 4 }}
  spec:
    restartPolicy: Never
    {{- include "rabbitmq-workers.podSpec" $scope | nindent 4 }}
    containers:
      - name: await
        {{- include "rabbitmq-workers.reconciler.image" $root | nindent 8 }}
        command:
          - python3
          - -m
          - admin
          - wait
          - --timeout={{ $timeout }}
          {{- if $isRollback }}
          - --report-only
          {{- end }}
          {{- if $root.Values.broker.enabled }}
          - --service={{ .service }}.{{ $root.Release.Namespace }}.svc.{{ $root.Values.clusterDomain }}.
          - --hosts
          {{- range until $root.facts.replicas }}
          - {{ include "rabbitmq-workers.broker.host" (dict "root" $root "ordinal" .) }}.
          {{- end }}
          {{- end }}
        env:
          - name: CHECKSUM
            value: {{ quote $root.facts.state.checksum }}
          - name: PYTHONPATH
            value: /code
          - name: RECONCILER_URL
            value: http://{{ $root.facts.fullname }}-reconciler:8080
        {{- include "rabbitmq-workers.resourcesAndSecurity" $scope.componentValues | nindent 8 }}
        volumeMounts:
          - name: code
            mountPath: /code/admin
    volumes:
      {{- $code := dict "root" $root "configMaps" $root.facts.reconcilerCode }}
      {{- include "rabbitmq-workers.reconciler.codeVolume" $code | nindent 6 }}
{{- end -}}
