{{- include "rabbitmq-workers.facts" . -}}
{{- range $worker := .facts.workers }}
{{- with .componentValues.autoscaling }}
{{- if eq .type "keda" }}
{{- /* KEDA names the HPA keda-hpa-<name>, and refuses more than 63 characters for that. */}}
{{- $name := include "rabbitmq-workers.fittedName" (dict "root" $ "name" $worker.component "length" 54) }}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" $worker.component "name" $name) | nindent 2 }}
spec:
  scaleTargetRef:
    name: {{ include "rabbitmq-workers.componentName" $worker }}
  minReplicaCount: {{ int .minReplicas }}
  maxReplicaCount: {{ int .maxReplicas }}
  pollingInterval: {{ int .keda.pollingInterval }}
  cooldownPeriod: {{ int .keda.cooldownPeriod }}
  {{- with .keda.fallback }}
  fallback:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .behavior }}
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        {{- toYaml . | nindent 8 }}
  {{- end }}
  triggers:
    {{- $keda := .keda }}
    {{- range $queue := $worker.queues }}
    - type: rabbitmq
      metadata:
        # The amqp protocol ignores unacknowledged messages, so KEDA could scale down a busy consumer.
        protocol: http
        {{- if $keda.managementUrl }}
        host: {{ $keda.managementUrl | quote }}
        {{- else if $.facts.isShared }}
        {{- /* If management.url is unset, the TriggerAuthentication gives KEDA the URL from the Secret. */}}
        {{- with $.Values.externalBroker.management.url }}
        host: {{ trimSuffix "/" . | trimSuffix "/api" | printf "%s/" | quote }}
        {{- end }}
        vhostName: {{ include "rabbitmq-workers.externalVhost" $ | quote }}
        {{- else }}
        {{- /* Use the full host name, because KEDA runs in another namespace. */}}
        {{- $host := printf "%s.%s.svc.%s" $.facts.broker $.Release.Namespace $.Values.clusterDomain }}
        {{- $api := $.facts.management }}
        host: {{ printf "%s://%s:%v%s/" $api.scheme $host $api.number $api.path | quote }}
        vhostName: {{ quote $worker.vhost }}
        {{- end }}
        queueName: {{ $queue | quote }}
        mode: {{ $keda.mode }}
        value: {{ include "rabbitmq-workers.text" $keda.value | quote }}
        activationValue: {{ include "rabbitmq-workers.text" $keda.activationValue | quote }}
      authenticationRef:
        {{- $default := include "rabbitmq-workers.componentName" (dict "root" $ "component" "scaler") }}
        name: {{ $keda.authentication | default $default | quote }}
    {{- end }}
    {{- with .keda.triggers }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
{{- end }}
{{- end }}
