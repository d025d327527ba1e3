{{- include "rabbitmq-workers.facts" . -}}
{{- if and .Values.tests.enabled .facts.hasReconciler -}}
{{- $env := include "rabbitmq-workers.admin.managementEnv" (dict "root" . "host" .facts.broker) | fromYaml -}}
{{- $scope := dict "root" . "component" "doctor" "values" .facts.admin -}}
{{- $image := include "rabbitmq-workers.admin.image" . -}}
{{- $code := include "rabbitmq-workers.admin.codeVolume" (dict "root" . "configMaps" .facts.adminCode) -}}
{{- $sources := include "rabbitmq-workers.doctor.sources" . -}}
{{- $inputs := print (include "rabbitmq-workers.hookInputs" $scope) $image $env $code $sources -}}
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-weight" "-1" "helm.sh/hook-delete-policy" "before-hook-creation" -}}
apiVersion: v1
kind: Pod
metadata:
  {{- include "rabbitmq-workers.metadata" (dict
        "root" .
        "component" "doctor"
        "name" (include "rabbitmq-workers.hashedName" (dict "root" . "suffix" "doctor" "content" $inputs))
        "labels" .facts.admin.podLabels
        "annotations" (merge $hook .facts.admin.podAnnotations)) | nindent 2 }}
spec:
  restartPolicy: Never
  {{- /* Fail before the five-minute timeout of `helm test`, which would print no logs. */}}
  activeDeadlineSeconds: 270
  {{- include "rabbitmq-workers.podSpec" $scope | nindent 2 }}
  containers:
    - name: doctor
      {{- $image | nindent 6 }}
      {{- /* A changed password in an existing Secret may take two minutes to reach the broker. */}}
      command: [python3, -m, admin, doctor, --timeout, "120"]
      {{- include "rabbitmq-workers.env" (list $env (dict
            "PYTHONPATH" "/code"
            "RECONCILER_URL" (printf "http://%s-reconciler:8080" .facts.fullname))) | nindent 6 }}
      {{- include "rabbitmq-workers.resourcesAndSecurity" .facts.admin | nindent 6 }}
      volumeMounts:
        - name: code
          mountPath: /code/admin
        - name: secrets
          mountPath: /run/secrets/rabbitmq
  volumes:
    {{- $code | nindent 4 }}
    - name: secrets
      projected:
        sources:
          {{- $sources | nindent 10 }}
{{- end }}

{{/*
The sources of the doctor's volume `secrets`. On the release's own broker, the doctor logs in as the
administrator, which tests that login too.
Usage: root
*/}}
{{- define "rabbitmq-workers.doctor.sources" -}}
- secret:
    name: {{ .facts.fullname }}-reconciler
    items:
      - key: release.json
        path: release.json
{{- if .facts.isShared }}
{{- include "rabbitmq-workers.admin.externalSources" . }}
{{- else }}
{{- include "rabbitmq-workers.admin.loginSource" (dict "root" . "role" "administrator") }}
{{- include "rabbitmq-workers.admin.caSource" . }}
{{- end }}
{{- end -}}
