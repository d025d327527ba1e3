{{/*
A worker whose code doesn't load never gets ready, and Helm only reports a timeout. So a hook checks inline code first, and
Helm prints its log. The release's Secrets, volumes and accounts may not exist yet, so the hook never runs the code.
*/}}

{{/*
Sets `.facts.codeChecks`, one per worker with inline code and one for worker.code.files. Each has:
  name                the name of the Job and its ConfigMap
  worker              whose image and placement it uses
  files               the texts to check, by path
  command             what checks them; `workers check` needs an image, so the others check only the syntax
*/}}
{{- define "rabbitmq-workers.facts.codeChecks" -}}
{{- $checks := list -}}
{{- $syntax := list "python3" "-I" "-c" (.Subcharts.runtime.Files.Get "installer/check_syntax.py") "/code" -}}
{{- range .facts.workers -}}
{{- /* A variable may name another function than the values do. */ -}}
{{- if and .code.text (not (hasKey .values.env (printf "MQ_%s" (upper .code.key)))) -}}
{{- $command := $syntax -}}
{{- if .hasImage }}{{ $command = include "rabbitmq-workers.codeCheck.command" . | fromJsonArray }}{{ end -}}
{{- $checks = append $checks (dict "worker" . "files" (dict .code.file .code.text) "command" $command) -}}
{{- end -}}
{{- end -}}
{{- $modules := dict -}}
{{- range $path, $text := .facts.codeFiles }}{{ if hasSuffix ".py" $path }}{{ $_ := set $modules $path $text }}{{ end }}{{ end -}}
{{- if and $modules .facts.workers -}}
{{- $checks = append $checks (dict "worker" (first .facts.workers) "files" $modules "command" $syntax) -}}
{{- end -}}
{{- if not .Values.worker.checkCode }}{{ $checks = list }}{{ end -}}
{{- range $index, $check := $checks -}}
{{- $content := print $index (include "rabbitmq-workers.codeCheck.template" .) (toJson .files) -}}
{{- $_ := set . "name" (include "rabbitmq-workers.hashedName" (dict "root" $ "suffix" "check" "content" $content)) -}}
{{- end -}}
{{- $_ := set .facts "codeChecks" $checks -}}
{{- end -}}

{{/* The command that checks a worker's inline code in its image, as JSON. Usage: SCOPE */}}
{{- define "rabbitmq-workers.codeCheck.command" -}}
{{- $own := .values -}}
{{- $command := list "workers" "check" (get $own .code.key) "--static" -}}
{{- /* The real pod may get more modules from a volume, a variable or an injector. */ -}}
{{- $paths := pick $own.env "PYTHONPATH" "PYTHONHOME" "PYTHONUSERBASE" "PATH" -}}
{{- if or $paths .root.facts.codeFiles $own.extraVolumeMounts $own.envFrom $own.existingSecret $own.podAnnotations -}}
{{- $command = append $command "--skip-imports" -}}
{{- end -}}
{{- toJson $command -}}
{{- end -}}

{{/* The Job's pod template. Usage: an entry of `.facts.codeChecks` */}}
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
metadata:
  {{- include "rabbitmq-workers.podMetadata" $scope | nindent 2 }}
spec:
  {{- include "rabbitmq-workers.podSpec" $scope | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: {{ quote $worker.component }}
      image: {{ quote $worker.image }}
      imagePullPolicy: {{ $worker.pullPolicy }}
      command: {{ toJson .command }}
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
        name: {{ quote .name }}
        {{- include "rabbitmq-workers.codeFiles.items" .files | nindent 8 }}
{{- end -}}
