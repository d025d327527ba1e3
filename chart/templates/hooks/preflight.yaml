{{- /*
Before an upgrade, this hook has RabbitMQ parse the new configuration on the new image. So a typo or
a missing image fails the upgrade before any broker stops. The release's Secrets and volumes may not
exist yet, so the pod mounts none of them.

It doesn't run before a rollback, which is often the repair. It is a separate Job because Helm
wouldn't print the log of an init container in the guard.
*/ -}}
{{- include "rabbitmq-workers.facts" . -}}
{{- if and .Values.broker.enabled .Values.broker.preflight.enabled .facts.restartsBrokers -}}
{{- $broker := .Values.broker -}}
{{- $values := include "rabbitmq-workers.preflight.values" . | fromJson -}}
{{- $scope := dict "root" . "component" "preflight" "componentValues" $values -}}

{{- /*
Put the image's tag in the Job's name: if the image can't be pulled, that name is all that Helm
prints.
*/ -}}
{{- $tag := $broker.image.tag | default .Chart.AppVersion | toString | lower -}}
{{- $tag = regexReplaceAll "[^a-z0-9]+" $tag "-" | trunc 24 -}}
{{- $suffix := printf "-preflight-%s" $tag | trimSuffix "-" -}}
{{- $prefix := trunc (sub 54 (len $suffix) | int) .facts.fullname | trimSuffix "-" -}}
{{- $hash := print (include "rabbitmq-workers.hookInputs" $scope) (toJson .facts.revision) | sha256sum | trunc 8 -}}
{{- $jobName := print $prefix $suffix "-" $hash -}}

apiVersion: v1
kind: ConfigMap
metadata:
  {{- $annotations := include "rabbitmq-workers.hookFiles" (dict "hook" "pre-upgrade" "weight" -3) | fromYaml }}
  {{- include "rabbitmq-workers.metadata" (merge (dict "annotations" $annotations) $scope) | nindent 2 }}
data:
  preflight.sh: |
    {{- .Subcharts.runtime.Files.Get "broker/preflight.sh" | trim | nindent 4 }}
  {{- range $name, $text := .facts.brokerFiles }}
  {{- if regexMatch "\\.conf$|^advanced|^enabled" $name }}
  {{ $name }}: {{ toJson $text }}
  {{- end }}
  {{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* Run before the guard, whose sidecar may need the same image. */}}
  {{- $hook := dict "root" . "hook" "pre-upgrade" "weight" -2 "logs" "hook-succeeded,hook-failed" }}
  {{- $annotations := include "rabbitmq-workers.hookJob" $hook | fromYaml }}
  {{- $metadata := merge (dict "name" $jobName "annotations" $annotations) $scope }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
spec:
  {{- include "rabbitmq-workers.hookRetries" . | nindent 2 }}
  activeDeadlineSeconds: {{ int .Values.broker.preflight.timeoutSeconds }}
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      {{- include "rabbitmq-workers.podMetadata" $scope | nindent 6 }}
    spec:
      {{- include "rabbitmq-workers.podSpec" $scope | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: preflight
          image: {{ include "rabbitmq-workers.broker.image" . | quote }}
          imagePullPolicy: {{ $broker.image.pullPolicy }}
          command: [bash, /etc/rabbitmq/conf.d/preflight.sh]
          {{- $mountsPlugins := toJson $broker.extraVolumeMounts | regexMatch `"mountPath":"[^"]*plugins` }}
          {{- if or $mountsPlugins (hasKey $broker.env "RABBITMQ_PLUGINS_DIR") }}
          env:
            - name: MAY_MOUNT_PLUGINS
              value: "true"
          {{- end }}
          {{- include "rabbitmq-workers.resourcesAndSecurity" $values | nindent 10 }}
          volumeMounts:
            - name: config
              mountPath: /etc/rabbitmq/conf.d
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: config
          configMap:
            name: {{ .facts.fullname }}-preflight
        - name: tmp
          emptyDir: {}
{{- end }}

{{/*
Prints the preflight pod's values as JSON. They are those of the other hooks, except that the pod
runs on the brokers' nodes.
Usage: root
*/}}
{{- define "rabbitmq-workers.preflight.values" -}}
  {{- $values := deepCopy .facts.preHook -}}
  {{- $_ := set $values "nodeSelector" .Values.broker.nodeSelector -}}
  {{- $_ := set $values "tolerations" .Values.broker.tolerations -}}

  {{- /* Use the running brokers' ServiceAccount: it is sure to exist, and may have the image's pull secret. */ -}}
  {{- $liveAccount := dig "spec" "template" "spec" "serviceAccountName" "" .facts.liveStatefulSet -}}
  {{- $_ := set $values.serviceAccount "name" $liveAccount -}}

  {{- /*
  Erlang needs seconds of CPU, which a tiny request doesn't get on a busy node. Ask for 100m, unless
  the limit is lower.
  */ -}}
  {{- $resources := $values.resources | default dict -}}
  {{- $request := dig "requests" "cpu" 0 $resources | include "rabbitmq-workers.amount" | float64 -}}
  {{- $limit := dig "limits" "cpu" 1 $resources | include "rabbitmq-workers.amount" | float64 -}}
  {{- if and (lt $request 0.1) (ge $limit 0.1) -}}
    {{- $_ := set $values "resources" (mergeOverwrite $resources (dict "requests" (dict "cpu" "100m"))) -}}
  {{- end -}}
  {{- toJson $values -}}
{{- end -}}
