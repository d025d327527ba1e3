{{- /*
A worker whose code doesn't load never gets ready, and Helm only reports a timeout. So this hook
checks the syntax first, and Helm prints the hook's log. The hook never runs the code, because the
release's Secrets, volumes and ServiceAccounts may not exist yet.
*/ -}}
{{- include "rabbitmq-workers.facts" . -}}
{{- $modules := dict -}}
{{- range $path, $text := .facts.codeFiles -}}
  {{- if hasSuffix ".py" $path -}}
    {{- $_ := set $modules $path $text -}}
  {{- end -}}
{{- end -}}

{{- if and .Values.workerDefaults.checkCode $modules .facts.frameworkWorkers -}}
{{- $worker := first .facts.frameworkWorkers -}}
{{- $values := include "rabbitmq-workers.hookValuesOfWorker" $worker | fromJson -}}
{{- $scope := dict "root" . "component" "code-check" "componentValues" $values -}}

{{- $script := .Subcharts.runtime.Files.Get "installer/check_syntax.py" -}}
{{- $sharedInputs := include "rabbitmq-workers.hookInputs" $scope -}}
{{- $inputs := print $sharedInputs $worker.image $worker.pullPolicy $script (toJson $modules) -}}
{{- $name := include "rabbitmq-workers.hashedName" (dict "root" . "suffix" "check" "content" $inputs) -}}

apiVersion: v1
kind: Secret
metadata:
  {{- $hook := dict "hook" "pre-install,pre-upgrade" "weight" -1 }}
  {{- $annotations := include "rabbitmq-workers.hookFiles" $hook | fromYaml }}
  {{- $metadata := dict "root" . "component" "code-check" "name" $name "annotations" $annotations }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
{{ include "rabbitmq-workers.codeFiles.data" $modules }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- $hook := dict "root" . "hook" "pre-install,pre-upgrade" "logs" "hook-failed" }}
  {{- $annotations := include "rabbitmq-workers.hookJob" $hook | fromYaml }}
  {{- $metadata := dict "root" . "component" "code-check" "name" $name "annotations" $annotations }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
spec:
  {{- include "rabbitmq-workers.hookRetries" . | nindent 2 }}
  {{- /*
  The Job must clean up after itself. Its name has a hash of the code, so once the code is fixed,
  Helm would never delete the old Job that failed or couldn't start.
  */}}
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
          image: {{ quote $worker.image }}
          imagePullPolicy: {{ $worker.pullPolicy }}
          command:
            - python3
            - -I
            - -c
            - {{ toJson $script }}
            - /code
          {{- include "rabbitmq-workers.resourcesAndSecurity" $values | nindent 10 }}
          volumeMounts:
            - name: code
              mountPath: /code
      volumes:
        - name: code
          secret:
            secretName: {{ quote $name }}
            {{- include "rabbitmq-workers.codeFiles.items" $modules | nindent 12 }}
{{- end }}
