{{- /*
The reconciler's old pod stops before its new pod starts. So if the values choose the Python image,
this hook checks the image's Python before anything is replaced.
*/ -}}
{{- include "rabbitmq-workers.facts" . -}}
{{- $isChosen := or .Values.reconciler.image.tag .Values.reconciler.image.digest -}}
{{- $isUsed := or .facts.hasReconciler .facts.installer.hasArchive -}}

{{- if and $isChosen $isUsed -}}
{{- $values := .facts.preHook -}}
{{- if not .facts.hasReconciler -}}
  {{- $values = include "rabbitmq-workers.hookValuesOfWorker" (first .facts.workers) | fromJson -}}
{{- end -}}
{{- $scope := dict "root" . "component" "code-check" "componentValues" $values -}}

{{- $image := include "rabbitmq-workers.reconciler.image" . -}}
{{- $inputs := print (include "rabbitmq-workers.hookInputs" $scope) $image -}}
{{- $name := include "rabbitmq-workers.hashedName" (dict "root" . "suffix" "python" "content" $inputs) -}}

apiVersion: batch/v1
kind: Job
metadata:
  {{- /* Run first, because the other hooks may need this Python. */}}
  {{- $hook := dict "root" . "hook" "pre-install,pre-upgrade" "weight" -4 "logs" "hook-failed" }}
  {{- $annotations := include "rabbitmq-workers.hookJob" $hook | fromYaml }}
  {{- $metadata := merge (dict "name" $name "annotations" $annotations) $scope }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
spec:
  {{- include "rabbitmq-workers.hookRetries" . | nindent 2 }}
  activeDeadlineSeconds: 1800
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      {{- include "rabbitmq-workers.podMetadata" $scope | nindent 6 }}
    spec:
      {{- include "rabbitmq-workers.podSpec" $scope | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: check
          {{- $image | nindent 10 }}
          command:
            - python3
            - -I
            - -c
            - {{ .Subcharts.runtime.Files.Get "admin/__init__.py" | toJson }}
          {{- include "rabbitmq-workers.resourcesAndSecurity" $values | nindent 10 }}
{{- end }}
