{{- include "rabbitmq-workers.facts" . -}}
{{- if .Values.broker.enabled -}}
{{- /* These hooks see the old Secrets, which match the running brokers. */ -}}
{{- $files := print
      (include "rabbitmq-workers.admin.cookieSource" .)
      (include "rabbitmq-workers.admin.loginSource" (dict "root" . "role" "administrator"))
      (include "rabbitmq-workers.admin.caSource" .)
      (include "rabbitmq-workers.guard.recordSource" .) -}}
{{- $env := include "rabbitmq-workers.guard.env" . | fromYaml -}}
{{- $guard := dict "root" . "component" "upgrade-guard" "isPreHook" true "files" $files "env" $env "logs" "hook-failed" "deadline" 300 -}}
{{- $version := list -}}
{{- with .facts.version }}{{ $version = list "--version" . }}{{ end -}}
{{- $image := include "rabbitmq-workers.broker.image" . -}}
{{- $liveImage := include "rabbitmq-workers.guard.liveImage" . -}}
{{- $replicas := .facts.replicas -}}
{{- $firstLeaving := printf "%s." (include "rabbitmq-workers.broker.host" (dict "root" . "ordinal" $replicas)) -}}
{{- $size := list "--replicas" (toString $replicas) "--first-leaving-host" $firstLeaving -}}
# Refuses a rollback to an older RabbitMQ, and shrinks the cluster for one to fewer brokers. Helm runs the hook of the
# revision that it goes back to, so every revision has one.
{{ include "rabbitmq-workers.admin.job" (merge (dict
      "name" "rollback-guard"
      "hook" "pre-rollback"
      "command" (concat (list "prepare-rollback") $size $version)
      "toolsImage" $image
      "deadline" 3600
    ) $guard) }}
{{- if and .Values.broker.upgradeGuard.enabled $version (ne $liveImage $image) }}
---
# Checks that the running brokers can be upgraded to the new RabbitMQ version.
{{ include "rabbitmq-workers.admin.job" (merge (dict
      "name" "upgrade-guard"
      "hook" "pre-upgrade"
      "command" (prepend $version "check-upgrade")
    ) $guard) }}
{{- end }}
{{- if and (not .facts.liveStatefulSet) (not .facts.hasReplicas) (eq $replicas 1) }}
---
# Without a view of the cluster, an unset broker.replicas means one. This refuses that if the release has more.
{{ include "rabbitmq-workers.admin.job" (merge (dict "name" "keep-size" "hook" "pre-upgrade" "command" (list "keep-size")) $guard) }}
{{- else if include "rabbitmq-workers.guard.mayShrink" . }}
---
# Moves the replicas off the brokers beyond broker.replicas, and removes those from the cluster.
{{ include "rabbitmq-workers.admin.job" (merge (dict
      "name" "scale-down"
      "hook" "pre-upgrade"
      "weight" "1"
      "command" (prepend $size "shrink")
      "toolsImage" $image
      "deadline" 3600
    ) $guard) }}
{{- end }}
{{- end }}

{{/* Prints "true" if an upgrade needs the scale-down hook. Usage: root */}}
{{- define "rabbitmq-workers.guard.mayShrink" -}}
{{- $settings := include "rabbitmq-workers.lookup.configMap" (dict "root" . "name" .facts.broker) | fromJson -}}
{{- /* Somebody may have scaled the StatefulSet by hand, in either direction. */ -}}
{{- $liveSize := max (dig "spec" "replicas" 0 .facts.liveStatefulSet) (dig "data" "replicas" 0 $settings) -}}
{{- if not .facts.liveStatefulSet -}}
{{- /* Without a view of the cluster, as under Argo CD, any upgrade may be a scale-down. */ -}}
true
{{- else if gt $liveSize .facts.replicas -}}
true
{{- else if and (gt $liveSize 1) (include "rabbitmq-workers.lookup.hasRunningGuard" .) -}}
{{- /* A scale-down that Helm gave up on goes on until the next hook stops it. */ -}}
true
{{- end -}}
{{- end -}}

{{/* Only for an absolute name is the cluster's DNS sure to say that it doesn't exist. Usage: root */}}
{{- define "rabbitmq-workers.guard.env" -}}
{{- $host := printf "%s.%s.svc.%s." .facts.broker .Release.Namespace .Values.clusterDomain -}}
{{- include "rabbitmq-workers.admin.managementEnv" (dict "root" . "host" $host) -}}
{{- end -}}

{{/* The volume source of what the last revision has recorded in broker/configmap.yaml. Usage: root */}}
{{- define "rabbitmq-workers.guard.recordSource" }}
- configMap:
    name: {{ .facts.broker }}
    optional: true
    items:
      {{- range list "management-url" "replicas" "version" }}
      - key: {{ . }}
        path: {{ . }}
      {{- end }}
{{- end -}}

{{/* Prints the image of the running brokers, if there are any. Usage: root */}}
{{- define "rabbitmq-workers.guard.liveImage" -}}
{{- range dig "spec" "template" "spec" "containers" list .facts.liveStatefulSet -}}
{{- if eq .name "broker" }}{{ .image }}{{ end -}}
{{- end -}}
{{- end -}}
