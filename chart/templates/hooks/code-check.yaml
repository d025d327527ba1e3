{{- /*
A worker whose code doesn't load never gets ready, and Helm only reports a timeout. So this hook checks the syntax first, and
Helm prints its log. The release's Secrets, volumes and accounts may not exist yet, so it never runs the code.
*/ -}}
{{- include "rabbitmq-workers.facts" . -}}
{{- $modules := dict -}}
{{- range $path, $text := .facts.codeFiles -}}
{{- if hasSuffix ".py" $path }}{{ $_ := set $modules $path $text }}{{ end -}}
{{- end -}}
{{- if and .Values.workerDefaults.checkCode $modules .facts.frameworkWorkers -}}
{{- $worker := first .facts.frameworkWorkers -}}
{{- $pod := include "rabbitmq-workers.codeCheck.pod" $worker -}}
{{- $name := include "rabbitmq-workers.hashedName" (dict "root" . "suffix" "check" "content" (print $pod (toJson $modules))) -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $annotations := include "rabbitmq-workers.hookFiles" (dict "hook" "pre-install,pre-upgrade" "weight" -1) | fromYaml }}
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "code-check" "name" $name "annotations" $annotations) | nindent 2 }}
{{ include "rabbitmq-workers.codeFiles.data" $modules }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "code-check" "name" $name "annotations" (dict
        "helm.sh/hook" "pre-install,pre-upgrade"
        "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded"
        "helm.sh/hook-output-log-policy" "hook-failed")) | nindent 2 }}
spec:
  backoffLimit: 0
  {{- /* Fixed code has another name, so Helm would never delete a Job that failed or can't start. */}}
  activeDeadlineSeconds: 1800
  ttlSecondsAfterFinished: 3600
  template:
    {{- $pod | nindent 4 }}
      volumes:
        - name: code
          configMap:
            name: {{ quote $name }}
            {{- include "rabbitmq-workers.codeFiles.items" $modules | nindent 12 }}
{{- end }}

{{/* The Job's pod template without its volumes. It borrows a worker's image and nodes. Usage: SCOPE */}}
{{- define "rabbitmq-workers.codeCheck.pod" -}}
{{- /* A mesh's sidecar would keep the Job from ending. */ -}}
{{- $values := dict
      "serviceAccount" (dict "create" false "name" "" "automount" false)
      "podLabels" (dict "sidecar.istio.io/inject" "false")
      "podAnnotations" (dict "linkerd.io/inject" "disabled")
      "podSecurityContext" .values.podSecurityContext
      "nodeSelector" .values.nodeSelector
      "tolerations" .values.tolerations
      "affinity" (pick .values.affinity "nodeAffinity")
      "terminationGracePeriodSeconds" 5 -}}
{{- $scope := dict "root" .root "component" "code-check" "values" $values -}}
metadata:
  {{- include "rabbitmq-workers.podMetadata" $scope | nindent 2 }}
spec:
  {{- include "rabbitmq-workers.podSpec" $scope | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: check
      image: {{ quote .image }}
      imagePullPolicy: {{ .pullPolicy }}
      command:
        - python3
        - -I
        - -c
        - {{ .root.Subcharts.runtime.Files.Get "installer/check_syntax.py" | toJson }}
        - /code
      {{- include "rabbitmq-workers.resourcesAndSecurity" .values | nindent 6 }}
      volumeMounts:
        - name: code
          mountPath: /code
{{- end -}}
