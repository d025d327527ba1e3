{{/*
A worker whose code doesn't load never gets ready, and Helm only reports a timeout. So a hook checks inline code first, and
Helm prints its log. The release's Secrets, volumes and accounts may not exist yet, so the hook never runs the code.
*/}}

{{/* Prints "true" if the hook checks this worker. A variable may name another function than the values do. Usage: SCOPE */}}
{{- define "rabbitmq-workers.codeCheck.isEnabled" -}}
{{- $isOverridden := hasKey .values.env (printf "MQ_%s" (upper .code.key)) -}}
{{- if and .root.Values.worker.checkCode .code.text (not $isOverridden) }}true{{ end -}}
{{- end -}}

{{/* The name of the Job and its ConfigMap. Usage: SCOPE */}}
{{- define "rabbitmq-workers.codeCheck.name" -}}
{{- $pod := include "rabbitmq-workers.codeCheck.template" (dict "worker" . "configMap" "") -}}
{{- include "rabbitmq-workers.hashedName" (dict "root" .root "suffix" "check" "content" (print $pod .code.text)) -}}
{{- end -}}

{{/* The Job's pod template. Usage: dict "worker" SCOPE "configMap" NAME */}}
{{- define "rabbitmq-workers.codeCheck.template" -}}
{{- $worker := .worker -}}
{{- $own := $worker.values -}}
{{- /* A mesh's sidecar would keep the Job from ending. */ -}}
{{- $values := merge (pick $own "podSecurityContext" "nodeSelector" "tolerations") (dict
      "serviceAccount" (dict "create" false "name" "" "automount" false)
      "podLabels" (dict "sidecar.istio.io/inject" "false")
      "podAnnotations" (dict "linkerd.io/inject" "disabled")
      "affinity" (pick ($own.affinity | default dict) "nodeAffinity")
      "terminationGracePeriodSeconds" 5) -}}
{{- $scope := dict "root" $worker.root "component" "code-check" "values" $values -}}
{{- $command := list "workers" "check" (get $own $worker.code.key) "--static" -}}
{{- /* The real pod may get more modules from a volume, a variable or an injector. */ -}}
{{- $paths := pick $own.env "PYTHONPATH" "PYTHONHOME" "PYTHONUSERBASE" "PATH" -}}
{{- if or $paths $own.extraVolumeMounts $own.envFrom $own.existingSecret $own.podAnnotations -}}
{{- $command = append $command "--skip-imports" -}}
{{- end -}}
metadata:
  {{- include "rabbitmq-workers.podMetadata" $scope | nindent 2 }}
spec:
  {{- include "rabbitmq-workers.podSpec" $scope | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: {{ quote $worker.component }}
      image: {{ quote $worker.image }}
      imagePullPolicy: {{ $worker.pullPolicy }}
      command: {{ toJson $command }}
      env:
        - name: PYTHONPATH
          value: /code:/app
      {{- include "rabbitmq-workers.resourcesAndSecurity" $own | nindent 6 }}
      volumeMounts:
        - name: code
          mountPath: /code
  volumes:
    - name: code
      configMap:
        name: {{ quote .configMap }}
{{- end -}}
