{{/* The spec of the pod that publishes and consumes a message. It has what the worker needs to connect. Usage: SCOPE */}}
{{- define "rabbitmq-workers.test.spec" -}}
{{- $env := include "rabbitmq-workers.test.variables" . | fromYaml -}}
{{- $scope := merge (dict "env" $env) . -}}
{{- /* A single pod has nothing to spread, and must fit beside the workers. */ -}}
{{- $values := merge (dict "terminationGracePeriodSeconds" 10) (omit .values "topologySpreadConstraints" "affinity") -}}
{{- $_ := set $values "affinity" (omit (.values.affinity | default dict) "podAntiAffinity") -}}
{{ include "rabbitmq-workers.podSpec" (dict "root" .root "component" .component "values" $values) }}
restartPolicy: Never
{{- /* Fail before the five-minute timeout of `helm test`, which would print no logs. */}}
activeDeadlineSeconds: 270
initContainers:
  {{- /* No block devices, because their claims are left out. */}}
  {{- range include "rabbitmq-workers.rendered" (dict "root" .root "value" .values.extraInitContainers) | fromYamlArray }}
  - {{ omit . "volumeDevices" | toYaml | indent 4 | trim }}
  {{- end }}
  {{- /* Native sidecars, so that the pod ends. */}}
  {{- range include "rabbitmq-workers.rendered" (dict "root" .root "value" .values.extraContainers) | fromYamlArray }}
  - {{ omit . "volumeDevices" "restartPolicy" | toYaml | indent 4 | trim }}
    restartPolicy: Always
  {{- end }}
  {{- if .installs }}
  {{- include "rabbitmq-workers.installer.container" . | nindent 2 }}
  {{- end }}
  - name: wait-for-broker
    {{- include "rabbitmq-workers.worker.container" (merge (dict "command" "wait") $scope) | nindent 4 }}
  - name: publish
    {{- include "rabbitmq-workers.worker.container" (merge (dict "command" "produce") $scope) | nindent 4 }}
containers:
  - name: consume
    {{- include "rabbitmq-workers.worker.container" (merge (dict "command" "run") $scope) | nindent 4 }}
volumes:
  {{- /* A finished pod would keep a claim from being deleted, and a claim on another node would keep it from starting. */}}
  {{- range include "rabbitmq-workers.worker.volumes" . | fromYamlArray }}
  {{- $isClaim := or .persistentVolumeClaim .ephemeral }}
  {{- if and $isClaim (not (include "rabbitmq-workers.worker.needsVolume" (dict "worker" $ "name" .name))) }}
  - name: {{ quote .name }}
    emptyDir: {}
  {{- else }}
  - {{ toYaml . | indent 4 | trim }}
  {{- end }}
  {{- end }}
{{- end -}}

{{/* The variables that the test sets over the worker's, as YAML. An empty one counts as unset. Usage: SCOPE */}}
{{- define "rabbitmq-workers.test.variables" -}}
MQ_QUEUE: {{ toJson .root.facts.testQueue }}
MQ_COUNT: 1
# A changed password may take two minutes to arrive.
MQ_REFUSAL_GRACE: 120
# The worker's own Secret or env may set these.
MQ_CH: ""
MQ_QUEUES: ""
MQ_SOURCE: ""
MQ_HANDLER: ""
{{- $settings := include "rabbitmq-workers.worker.settings" . | fromYaml }}
{{- range $name, $value := pick $settings "MQ_SECRETS_DIR" "MQ_CONNECT_TIMEOUT" "MQ_HEARTBEAT" }}
{{- if not (hasKey $.values.env $name) }}
{{ $name }}: {{ quote $value }}
{{- end }}
{{- end }}
{{- end -}}
