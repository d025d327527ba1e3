{{- include "rabbitmq-workers.facts" . -}}
{{- if and .Values.tests.enabled .facts.hasReconciler -}}
{{- $spec := include "rabbitmq-workers.doctor.spec" . -}}
{{- $scope := dict "root" . "component" "doctor" "componentValues" .facts.reconcilerPod -}}
{{- $metadata := include "rabbitmq-workers.podMetadata" $scope -}}
{{- $hook := dict
      "helm.sh/hook" "test"
      "helm.sh/hook-weight" "-1"
      "helm.sh/hook-delete-policy" "before-hook-creation" -}}
apiVersion: v1
kind: Pod
metadata:
  {{- include "rabbitmq-workers.metadata" (dict
        "root" .
        "component" "doctor"
        "name" (include "rabbitmq-workers.hookName" (dict "root" . "suffix" "doctor" "spec" (print $metadata $spec)))
        "labels" .facts.reconcilerPod.podLabels
        "annotations" (merge $hook .facts.reconcilerPod.podAnnotations)) | nindent 2 }}
spec:
  {{- $spec | nindent 2 }}
{{- end }}

{{/* The spec of the `helm test` pod that runs `doctor`. Usage: root */}}
{{- define "rabbitmq-workers.doctor.spec" -}}
restartPolicy: Never
{{- /* Fail before the five-minute timeout of `helm test`, which would print no logs. */}}
activeDeadlineSeconds: 270
{{ include "rabbitmq-workers.podSpec" (dict "root" . "component" "doctor" "componentValues" .facts.reconcilerPod) }}
containers:
  - name: doctor
    {{- include "rabbitmq-workers.reconciler.image" . | nindent 4 }}
    {{- /* A changed password in an existing Secret may take two minutes to reach the broker. */}}
    command: [python3, -m, admin, doctor, --timeout, "120"]
    {{- $env := include "rabbitmq-workers.reconciler.managementEnv" (dict "root" . "host" .facts.broker) | fromYaml }}
    {{- include "rabbitmq-workers.env" (list $env (dict
          "PYTHONPATH" "/code"
          "RECONCILER_URL" (printf "http://%s-reconciler:8080" .facts.fullname))) | nindent 4 }}
    {{- include "rabbitmq-workers.resourcesAndSecurity" .facts.reconcilerPod | nindent 4 }}
    volumeMounts:
      - name: code
        mountPath: /code/admin
      - name: secrets
        mountPath: /run/secrets/rabbitmq
volumes:
  {{- include "rabbitmq-workers.reconciler.codeVolume" (dict "root" . "configMaps" .facts.reconcilerCode) | nindent 2 }}
  - name: secrets
    projected:
      sources:
        {{- include "rabbitmq-workers.doctor.sources" . | nindent 8 }}
{{- end -}}

{{/*
The sources of the doctor's volume `secrets`. On the release's own broker, the doctor logs in as the
administrator, which tests those credentials too.
Usage: root
*/}}
{{- define "rabbitmq-workers.doctor.sources" -}}
- configMap:
    name: {{ .facts.fullname }}-reconciler-state
    items:
      - key: release.json
        path: release.json
{{- if .facts.isShared }}
{{- include "rabbitmq-workers.reconciler.externalSources" . }}
{{- else }}
{{- include "rabbitmq-workers.reconciler.credentialsSource" (dict "root" . "role" "administrator") }}
{{- include "rabbitmq-workers.reconciler.caSource" . }}
{{- end }}
{{- end -}}
