{{/*
The spec of the `helm test` pod that publishes and consumes a message. It copies a worker's
settings, so that it connects as that worker does.
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.test.spec" -}}
{{- $env := include "rabbitmq-workers.test.variables" . | fromYaml -}}

{{- /*
Drop the worker's spread constraints and anti-affinity: they could keep this pod off the nodes where
the workers run. Its runtime class is only for the worker's own pods.
*/ -}}
{{- $inherited := omit .componentValues "topologySpreadConstraints" "affinity" "runtimeClassName" "extraPodSpec" -}}
{{- $values := merge (dict "terminationGracePeriodSeconds" 10) $inherited -}}
{{- $_ := set $values "extraPodSpec" (include "rabbitmq-workers.inheritedPodSpec" .componentValues | fromJson) -}}
{{- $_ := set $values "affinity" (omit (.componentValues.affinity | default dict) "podAntiAffinity") -}}
{{- $_ := set $values "resources" (include "rabbitmq-workers.test.resources" .componentValues.resources | fromYaml) -}}
{{- $scope := merge (dict "env" $env "componentValues" $values) (omit . "componentValues") -}}

{{ include "rabbitmq-workers.podSpec" $scope }}
restartPolicy: Never
{{- /* Fail before the five-minute timeout of `helm test`, which would print no logs. */}}
activeDeadlineSeconds: 270
initContainers:
  {{- /* Drop `volumeDevices`, because the claims behind them are replaced below. */}}
  {{- $initContainers := include "rabbitmq-workers.rendered" (dict "root" .root "value" $values.extraInitContainers) }}
  {{- $sidecars := include "rabbitmq-workers.worker.nativeSidecars" . }}
  {{- range concat (fromYamlArray $initContainers) (fromYamlArray $sidecars) }}
  - {{ omit . "volumeDevices" | toYaml | indent 4 | trim }}
  {{- end }}
  {{- if .installs }}
  {{- include "rabbitmq-workers.installer.container" (omit $scope "env") | nindent 2 }}
  {{- end }}
  - name: wait-for-broker
    {{- include "rabbitmq-workers.worker.container" (merge (dict "command" "wait") $scope) | nindent 4 }}
  - name: publish
    {{- include "rabbitmq-workers.worker.container" (merge (dict "command" "produce") $scope) | nindent 4 }}
containers:
  - name: consume
    {{- include "rabbitmq-workers.worker.container" (merge (dict "command" "run") $scope) | nindent 4 }}
volumes:
  {{- /*
  Replace claims with empty folders, unless the worker needs their files to connect. A finished pod
  would block a claim's deletion, and a claim on another node would keep this pod from starting.
  */}}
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

{{/*
The variables with which the test overrides the worker's, as YAML. `workers` treats an empty
variable as unset.
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.test.variables" -}}
MQ_QUEUE: {{ include "rabbitmq-workers.unexpanded" .root.facts.testQueue | toJson }}
MQ_COUNT: 1
# The test queue needs no dead letters.
MQ_INSPECT_QUEUE: false
# Retry refused credentials: a changed password may take two minutes to reach the broker.
MQ_REFUSAL_GRACE: 120
# Clear these, in case the worker's own Secret or env sets them.
MQ_CH: ""
MQ_QUEUES: ""
MQ_SOURCE: ""
MQ_HANDLER: ""
{{- $settings := include "rabbitmq-workers.worker.settings" . | fromYaml }}
{{- range $name, $value := pick $settings "MQ_SECRETS_DIR" "MQ_CONNECT_TIMEOUT" "MQ_HEARTBEAT" }}
{{- if not (hasKey $.componentValues.env $name) }}
{{ $name }}: {{ quote $value }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
The test pod's resources, as YAML: the worker's, with less CPU and memory, and without devices such
as GPUs. The pod runs no handler of the user's, but it may have to install their packages.
Usage: the worker's RESOURCES
*/}}
{{- define "rabbitmq-workers.test.resources" -}}
{{- $caps := dict "requests" (dict "cpu" "250m" "memory" "256Mi") "limits" (dict "cpu" "1" "memory" "1Gi") }}
{{- range $kind, $quantities := . }}
{{- $kept := pick $quantities "cpu" "memory" "ephemeral-storage" }}
{{- range $name, $cap := get $caps $kind | default dict }}
  {{- $amount := include "rabbitmq-workers.amount" (get $kept $name) | float64 }}
  {{- if gt $amount (include "rabbitmq-workers.amount" $cap | float64) }}
    {{- $_ := set $kept $name $cap }}
  {{- end }}
{{- end }}
{{ $kind }}: {{ toJson $kept }}
{{- end }}
{{- end -}}
