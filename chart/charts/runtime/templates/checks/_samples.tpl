{{/*
Reports an upgrade that would start a sample in place of a worker that runs other code, or that is
off. That is what a forgotten values file looks like, and such an upgrade would also delete the
application's users.
*/}}
{{- define "rabbitmq-workers.checks.samples" -}}
  {{- $defaults := include "rabbitmq-workers.frameworkOptions" . | fromYaml }}

  {{- range .Release.IsUpgrade | ternary .facts.frameworkWorkers list }}
    {{- $key := eq .role "consumer" | ternary "handler" "source" }}
    {{- $variable := print "MQ_" (upper $key) }}
    {{- $sample := get $defaults $key }}
    {{- $isChosen := or (get .overrides $key) (hasKey .componentValues.env $variable) }}
    {{- if or $isChosen (ne (get .componentValues $key) $sample) }}
      {{- continue }}
    {{- end }}

    {{- $workloads := include "rabbitmq-workers.lookup.workloads" $ | fromJson }}
    {{- $container := get $workloads .component }}
    {{- $state := "" }}
    {{- $request := printf "%s.%s=%s" .path $key $sample }}

    {{- if $container }}
      {{- $code := $container.image }}
      {{- range $container.env }}
        {{- if and (eq .name $variable) .value }}
          {{- $code = .value }}
        {{- end }}
      {{- end }}
      {{- /* After a rollout that failed, the sample's old pods still run. Going back to it is a repair. */}}
      {{- $setting := dict "worker" . "variable" (dict "name" $variable "value" $sample) }}
      {{- if and (ne $code $sample) (not (include "rabbitmq-workers.lookup.hasReadyPodWith" $setting)) }}
        {{- $state = print "runs " $code }}
      {{- end }}
    {{- else if and $workloads (eq .path .role) (not .overrides.enabled) }}
      {{- /* A worker that has its ConfigMap is on, although a failed install didn't create its pods. */}}
      {{- if not (lookup "v1" "ConfigMap" $.Release.Namespace (include "rabbitmq-workers.componentName" .)) }}
        {{- $state = "is off" }}
        {{- $request = print .path ".enabled=true" }}
      {{- end }}
    {{- end }}

    {{- if $state }}
      - {{ .path }} {{ $state }}, but these values would start the sample {{ .role }}. A values file
        is probably missing, or the pipe to `-f -` was empty. Pass all your values. To run your own
        code, set {{ .path }}.{{ $key }}. To run the sample on purpose, add
        `--set {{ $request }}`
    {{- end }}
  {{- end }}
{{- end -}}
