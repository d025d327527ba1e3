{{- include "rabbitmq-workers.facts" . -}}
{{- $broker := .Values.broker -}}
{{- if and .Values.tests.enabled .facts.workers -}}
{{- $worker := first .facts.workers -}}
{{- /* The worker refuses an MQ_CH, as a user's Secret may have, that contradicts MQ_QUEUE. */ -}}
{{- $environment := include "rabbitmq-workers.worker.environment" (merge (dict "env" (dict
      "MQ_QUEUE" (include "rabbitmq-workers.testQueue" .)
      "MQ_CH" ""
      "MQ_COUNT" 1
      "MQ_SECRETS_DIR" "/run/secrets/rabbitmq")) $worker) -}}
{{- $scope := merge (dict "environment" $environment) $worker -}}
{{- /* Arguments for `workers verify`. */ -}}
{{- $arguments := list -}}
{{- $mounts := dict -}}
{{- if $broker.enabled -}}
{{- $mounts = dict "administrator" "/run/secrets/administrator" -}}
{{- $keys := $broker.auth.secretKeys -}}
{{- $isOneUser := and $broker.auth.existingSecret (eq $keys.username $keys.workerUsername) -}}
{{- if not (or $worker.values.existingSecret $isOneUser) }}{{ $arguments = list "--may-not-declare" }}{{ end -}}
{{- $queues := list -}}
{{- range .facts.workers -}}
{{- if eq .role "consumer" -}}
{{- $vhost := include "rabbitmq-workers.percentEncoded" .vhost -}}
{{- $name := include "rabbitmq-workers.percentEncoded" .queue -}}
{{- $queues = append $queues (printf "%s/%s=%s" $vhost $name (dig .queue "type" "quorum" $.Values.queues)) -}}
{{- end -}}
{{- end -}}
{{- $management := .facts.management -}}
{{- /* A changed password may take two minutes to reach the brokers. */ -}}
{{- $arguments = concat $arguments (list
      "--timeout" "120"
      "--management" (printf "%s://%s:%d%s" $management.scheme .facts.broker $management.number $management.path)
      "--credentials-dir" "/run/secrets/administrator"
      "--username" $broker.auth.username
      "--queues") (uniq $queues) -}}
{{- with $broker.plugins }}{{ $arguments = concat $arguments (list "--plugins") . }}{{ end -}}
{{- if and $broker.tls.enabled (not $broker.tls.plainListeners) }}{{ $arguments = concat $arguments (list "--closed" "5672" "15672" "15692") }}{{ end -}}
{{- end -}}
apiVersion: v1
kind: Pod
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "test" "annotations" (dict
        "helm.sh/hook" "test"
        "helm.sh/hook-delete-policy" "before-hook-creation"
      )) | nindent 2 }}
spec:
  {{- /* A single pod has nothing to spread. */}}
  {{- $pod := set (omit $scope "values") "values" (omit $scope.values "topologySpreadConstraints") }}
  {{- include "rabbitmq-workers.podSpec" $pod | nindent 2 }}
  restartPolicy: Never
  {{- /* Fail before the five-minute timeout of `helm test`, which would print no logs. */}}
  activeDeadlineSeconds: 270
  initContainers:
    {{- /* The worker may reach the broker through a native sidecar. */}}
    {{- with $scope.values.extraInitContainers }}
    {{- range include "rabbitmq-workers.rendered" (dict "root" $ "value" .) | fromYamlArray }}
    {{- if eq (.restartPolicy | default "") "Always" }}
    - {{ toYaml . | nindent 6 | trim }}
    {{- end }}
    {{- end }}
    {{- end }}
    - name: verify
      {{- include "rabbitmq-workers.worker.container" (merge (dict "command" "verify" "arguments" $arguments "mounts" $mounts) $scope) | nindent 6 }}
    - name: publish
      {{- include "rabbitmq-workers.worker.container" (merge (dict "command" "produce") $scope) | nindent 6 }}
  containers:
    - name: consume
      {{- include "rabbitmq-workers.worker.container" (merge (dict "command" "consume") $scope) | nindent 6 }}
  volumes:
    {{- include "rabbitmq-workers.worker.volumes" $scope | nindent 4 }}
    {{- if $broker.enabled }}
    - name: administrator
      secret:
        {{- include "rabbitmq-workers.administrator.secret" . | nindent 8 }}
    {{- end }}
{{- end }}
