{{- include "rabbitmq-workers.facts" . -}}
{{- if .Values.broker.enabled -}}
{{- include "rabbitmq-workers.facts.admin" . -}}
{{- /* These hooks see the old Secrets, which match the running brokers. */ -}}
{{- $files := print
      (include "rabbitmq-workers.admin.cookieSource" .)
      (include "rabbitmq-workers.admin.loginSource" (dict "root" . "role" "administrator"))
      (include "rabbitmq-workers.admin.caSource" .) -}}
{{- $guard := dict "root" . "component" "upgrade-guard" "isPreHook" true "files" $files "logs" "hook-failed" "deadline" 300 -}}
{{- $version := list -}}
{{- with .facts.version }}{{ $version = list "--version" . }}{{ end -}}
# Refuses a rollback to an older RabbitMQ or to fewer brokers. Helm runs the hook of the revision that it goes back to,
# so every revision has one.
{{ include "rabbitmq-workers.admin.job" (merge (dict
      "name" "rollback-guard"
      "hook" "pre-rollback"
      "command" (concat (list "check-rollback" "--replicas" (int .Values.broker.replicas | toString)) $version)
      "env" (include "rabbitmq-workers.admin.managementEnv" (dict "root" . "management" .facts.management) | fromYaml)
    ) $guard) }}
{{- if and .Values.broker.upgradeGuard.enabled $version (include "rabbitmq-workers.guard.imageChanges" .) }}
{{- $management := include "rabbitmq-workers.guard.liveManagement" . | fromYaml }}
{{- /* A missing Service means no brokers yet. Only for an absolute name is the cluster's DNS sure to say that. */}}
{{- $host := printf "%s.%s.svc.%s." .facts.broker .Release.Namespace .Values.clusterDomain }}
---
# Checks that the running brokers can be upgraded to the new RabbitMQ version.
{{ include "rabbitmq-workers.admin.job" (merge (dict
      "name" "upgrade-guard"
      "hook" "pre-upgrade"
      "command" (prepend $version "check-upgrade")
      "env" (include "rabbitmq-workers.admin.managementEnv" (dict "root" . "management" $management "host" $host) | fromYaml)
    ) $guard) }}
{{- end }}
{{- end }}

{{/* Prints "true" unless the brokers keep their image: such an upgrade may be the repair of broken ones. Usage: root */}}
{{- define "rabbitmq-workers.guard.imageChanges" -}}
{{- $live := "" -}}
{{- range dig "spec" "template" "spec" "containers" list .facts.liveStatefulSet -}}
{{- if eq .name "broker" }}{{ $live = .image }}{{ end -}}
{{- end -}}
{{- if ne $live (include "rabbitmq-workers.broker.image" .) }}true{{ end -}}
{{- end -}}

{{/* Like `.facts.management`, as YAML, but for the running brokers, which may not have TLS yet. Usage: root */}}
{{- define "rabbitmq-workers.guard.liveManagement" -}}
{{- $ports := list -}}
{{- $service := include "rabbitmq-workers.lookup.service" (dict "root" . "name" .facts.broker) | fromJson -}}
{{- range dig "spec" "ports" list $service }}{{ $ports = append $ports .name }}{{ end -}}
{{- if and (has "management" $ports) (not (has "management-tls" $ports)) -}}
{{- dict "scheme" "http" "number" 15672 "path" .Values.broker.managementPath | toYaml -}}
{{- else -}}
{{- toYaml .facts.management -}}
{{- end -}}
{{- end -}}
