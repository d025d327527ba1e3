{{/*
- workers: the enabled workers, see workers/_workers.tpl.
- codeFiles: workerDefaults.code.files.
- codeSecret: the name of their Secret. It has a hash of the files, so that an upgrade never changes
  the code of an old pod.
- queueVhosts: the virtual host of each queue that a worker uses. If two workers disagree about a
  queue, checks.workerQueues reports it.
*/}}
{{- define "rabbitmq-workers.facts.workers" -}}
  {{- $all := list
        (dict "root" . "component" "producer" "path" "producer" "role" "producer" "overrides" .Values.producer)
        (dict "root" . "component" "consumer" "path" "consumer" "role" "consumer" "overrides" .Values.consumer) -}}
  {{- range $name, $overrides := .Values.workers -}}
    {{- $all = append $all (dict
          "root" $
          "component" $name
          "path" (printf "workers.%s" $name)
          "role" $overrides.role
          "overrides" $overrides) -}}
  {{- end -}}

  {{- $_ := set .facts "codeFiles" (.Values.workerDefaults.code.files | default dict) -}}
  {{- $code := dict "root" . "suffix" "worker-code" "content" (toJson .facts.codeFiles) -}}
  {{- $_ := set .facts "codeSecret" (include "rabbitmq-workers.hashedName" $code) -}}

  {{- $_ := set .facts "workers" list -}}
  {{- range $all -}}
    {{- include "rabbitmq-workers.worker.mergeValues" . -}}
    {{- if .componentValues.enabled -}}
      {{- include "rabbitmq-workers.worker.describe" . -}}
      {{- $_ := set $.facts "workers" (append $.facts.workers .) -}}
    {{- end -}}
  {{- end -}}

  {{- $_ := set .facts "queueVhosts" (include "rabbitmq-workers.workers.assignVhosts" . | fromJson) -}}
{{- end -}}

{{/*
- frameworkWorkers: the workers that have our library. The others have `framework: none`,
  and run their image's own program.
- consumerWorkers: the workers with the role consumer, with or without our library.
- consumers: the framework workers that consume each queue, by queue name.
- scrapedWorkers: the workers that have a port named metrics.
- installer: empty unless a worker installs packages at start-up. `component` names one such worker,
  preferably one that always has a pod. If a worker must install `workers` itself, `hasArchive` and
  `checksum` are set too.
- scaler: whether the chart gives KEDA credentials: those of the chart's monitoring user, or on a
  shared broker those of externalBroker.management.
*/}}
{{- define "rabbitmq-workers.facts.workerGroups" -}}
  {{- $_ := merge .facts (dict
        "frameworkWorkers" list
        "consumerWorkers" list
        "consumers" dict
        "scrapedWorkers" list
        "installer" dict
        "scaler" false) -}}

  {{- range $worker := .facts.workers -}}
    {{- if .hasFramework -}}
      {{- $_ := set $.facts "frameworkWorkers" (append $.facts.frameworkWorkers .) -}}
    {{- end -}}
    {{- if eq .role "consumer" -}}
      {{- $_ := set $.facts "consumerWorkers" (append $.facts.consumerWorkers .) -}}
    {{- end -}}
    {{- if and .hasFramework (eq .role "consumer") -}}
      {{- range .queues -}}
        {{- $_ := set $.facts.consumers . (append (get $.facts.consumers . | default list) $worker) -}}
      {{- end -}}
    {{- end -}}
    {{- if .metricsPort -}}
      {{- $_ := set $.facts "scrapedWorkers" (append $.facts.scrapedWorkers .) -}}
    {{- end -}}

    {{- if and .installs (or (not $.facts.installer.component) (include "rabbitmq-workers.worker.alwaysRuns" .)) -}}
      {{- $_ := set $.facts.installer "component" .component -}}
    {{- end -}}
    {{- if not .hasImage -}}
      {{- $_ := set $.facts.installer "hasArchive" true -}}
    {{- end -}}

    {{- $scaling := .componentValues.autoscaling -}}
    {{- if and (eq $scaling.type "keda") (not $scaling.keda.authentication) -}}
      {{- $_ := set $.facts "scaler" $.facts.hasReconciler -}}
    {{- end -}}
  {{- end -}}

  {{- if .facts.installer.hasArchive -}}
    {{- $files := .Subcharts.runtime.Files.Glob "installer/{install.py,requirements.txt,workers.tar.bz2}" -}}
    {{- $_ := set .facts.installer "checksum" (toJson $files | sha256sum) -}}
  {{- end -}}
{{- end -}}

{{/* customImageQueues: the queues whose consumers all have `framework: none`. */}}
{{- define "rabbitmq-workers.facts.customImages" -}}
  {{- $customImageQueues := list -}}
  {{- range .facts.consumerWorkers -}}
    {{- range .queues -}}
      {{- if not (hasKey $.facts.consumers .) -}}
        {{- $customImageQueues = append $customImageQueues . -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- $_ := set .facts "customImageQueues" (uniq $customImageQueues) -}}
{{- end -}}

{{/* externalPorts: the ports in externalBroker.url, as strings. */}}
{{- define "rabbitmq-workers.facts.externalPorts" -}}
  {{- $ports := list -}}
  {{- with .Values.externalBroker.url -}}
    {{- $defaultPort := hasPrefix "amqps:" . | ternary "5671" "5672" -}}
    {{- $hosts := regexReplaceAll "^[a-z]*://([^@]*@)?" . "" | splitList "/" | first | splitList "," -}}
    {{- range $hosts -}}
      {{- $ports = append $ports (regexFind ":[0-9]+$" . | trimPrefix ":" | default $defaultPort) -}}
    {{- end -}}
  {{- end -}}
  {{- $_ := set .facts "externalPorts" (uniq $ports) -}}
{{- end -}}
