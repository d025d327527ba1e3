{{/*
The pods that run charts/runtime/admin: the reconciler, the hooks and `helm test`. They take an ADMIN scope:
  root, component   as in any SCOPE
  command           the arguments of `python3 -m admin`, or in a guard of `python3 -m admin.guard`
  env               variables, if any
  files             sources of the projected volume /run/secrets/rabbitmq, as YAML, if any
  toolsImage        the broker image, for a pod that needs the sidecar of _tools.tpl. Only a hook gets the container here
  isPreHook         true for a hook that runs before the release's objects are updated, and can't rely on them
*/}}

{{/*
Stores their values in `.facts.admin`. They follow the broker's pod, so that values written for a cluster's
rules, such as OpenShift's user ids or tainted nodes, cover them too. Usage: root
*/}}
{{- define "rabbitmq-workers.facts.admin" -}}
{{- $own := .Values.reconciler -}}
{{- $broker := .Values.broker -}}
{{- $account := include "rabbitmq-workers.serviceAccountName" (dict "root" . "component" "broker" "values" $broker) -}}
{{- if .facts.isShared }}{{ $account = printf "%s-reconciler" .facts.fullname }}{{ end -}}
{{- $_ := set .facts "admin" (dict
      "resources" .facts.resources.reconciler
      "podLabels" $own.podLabels
      "podAnnotations" $own.podAnnotations
      "nodeSelector" ($own.nodeSelector | default $broker.nodeSelector)
      "tolerations" ($own.tolerations | default $broker.tolerations)
      "affinity" (pick $broker.affinity "nodeAffinity")
      "priorityClassName" $broker.priorityClassName
      "podSecurityContext" $broker.podSecurityContext
      "securityContext" $broker.securityContext
      "dnsConfig" $broker.dnsConfig
      "serviceAccount" (dict "create" false "name" $account "automount" false)
      "terminationGracePeriodSeconds" 5) -}}
{{- /* A hook before an upgrade can't rely on the brokers' ServiceAccount, which may not exist yet. */ -}}
{{- $noAccount := dict "create" false "name" "" "automount" false -}}
{{- $_ := set .facts "preHook" (set (omit .facts.admin "serviceAccount") "serviceAccount" $noAccount) -}}
{{- end -}}

{{/* A pod spec with one container, which the caller may go on with. Usage: ADMIN */}}
{{- define "rabbitmq-workers.admin.podSpec" -}}
{{- $values := .root.facts.admin -}}
{{- $code := printf "%s-reconciler" .root.facts.fullname -}}
{{- $module := "admin" -}}
{{- $packages := "**" -}}
{{- $toolsValues := $values -}}
{{- if .isPreHook -}}
{{- $values = .root.facts.preHook -}}
{{- $code = printf "%s-%s" .root.facts.fullname .component -}}
{{- if eq .component "upgrade-guard" }}{{ $module = "admin.guard" }}{{ $packages = "{common,brokers,guard}/*" }}{{ end -}}
{{- end -}}
{{- /* Under a quota, a rollback must fit wherever an upgrade did. So every hook's pod has the same total of limits. */ -}}
{{- if and .isPreHook .toolsImage -}}
{{- $toolsValues = include "rabbitmq-workers.admin.share" (dict "values" $values "percent" 75) | fromJson -}}
{{- $values = include "rabbitmq-workers.admin.share" (dict "values" $values "percent" 25) | fromJson -}}
{{- end -}}
{{ include "rabbitmq-workers.podSpec" (dict "root" .root "component" .component "values" $values) }}
volumes:
  - name: code
    configMap:
      name: {{ $code }}
      items:
        {{- include "rabbitmq-workers.admin.codeItems" (dict "root" .root "packages" $packages) | trim | nindent 8 }}
  {{- with .files }}
  - name: secrets
    projected:
      sources:
        {{- trim . | nindent 8 }}
  {{- end }}
  {{- if .toolsImage }}
  {{- include "rabbitmq-workers.tools.volumes" .root | nindent 2 }}
  {{- end }}
  {{- if and .toolsImage .isPreHook }}
initContainers:
  {{- include "rabbitmq-workers.tools.container" (dict "root" .root "image" .toolsImage "values" $toolsValues) | nindent 2 }}
    # A sidecar: it ends with the main container.
    restartPolicy: Always
  {{- end }}
containers:
  - name: {{ .component }}
    {{- $image := .root.Values.reconciler.image }}
    image: {{ include "rabbitmq-workers.image" (dict "root" .root "image" $image "tag" (include "rabbitmq-workers.pythonTag" .root)) | quote }}
    imagePullPolicy: {{ $image.pullPolicy }}
    command: {{ concat (list "python3" "-m" $module) .command | toJson }}
    {{- include "rabbitmq-workers.env" (list (dict "PYTHONPATH" "/code") .env) | nindent 4 }}
    {{- include "rabbitmq-workers.resourcesAndSecurity" $values | nindent 4 }}
    volumeMounts:
      - name: code
        mountPath: /code/admin
      {{- if .files }}
      - name: secrets
        mountPath: /run/secrets/rabbitmq
      {{- end }}
      {{- if .toolsImage }}
      - name: tools
        mountPath: /run/tools
      {{- end }}
{{- end -}}

{{/*
Prints values as JSON, with a part of their limits. The requests stay whole, since a LimitRange may allow no less.
Usage: dict "values" VALUES "percent" NUMBER
*/}}
{{- define "rabbitmq-workers.admin.share" -}}
{{- $values := deepCopy .values -}}
{{- $limits := $values.resources.limits | default dict -}}
{{- range $name, $limit := pick $limits "cpu" "memory" "ephemeral-storage" -}}
{{- $request := get ($values.resources.requests | default dict) $name | default 0 -}}
{{- $part := divf (mulf (include "rabbitmq-workers.amount" $limit) $.percent) 100 -}}
{{- $amount := maxf $part (include "rabbitmq-workers.amount" $request) -}}
{{- if eq $name "cpu" -}}
{{- $_ := set $limits $name (mulf $amount 1000 | ceil | int64 | printf "%dm") -}}
{{- else -}}
{{- $_ := set $limits $name (divf $amount 1024 | ceil | int64 | printf "%dKi") -}}
{{- end -}}
{{- end -}}
{{- toJson $values -}}
{{- end -}}

{{/* A hook Job. Usage: ADMIN "name" SUFFIX "hook" EVENTS "logs" OUTPUT_LOG_POLICY "deadline" SECONDS ["weight" ORDER] */}}
{{- define "rabbitmq-workers.admin.job" -}}
{{- $pod := include "rabbitmq-workers.podMetadata" (dict "root" .root "component" .component "values" .root.facts.admin) -}}
{{- $spec := include "rabbitmq-workers.admin.podSpec" . -}}
{{- $annotations := dict
      "helm.sh/hook" .hook
      "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded"
      "helm.sh/hook-output-log-policy" .logs -}}
{{- with .weight }}{{ $_ := set $annotations "helm.sh/hook-weight" . }}{{ end -}}
{{- /* Argo CD starts a PostSync hook once all pods are healthy. Until then the sync runs on, and its revert can't start. */ -}}
{{- if not .isPreHook }}{{ $_ := set $annotations "argocd.argoproj.io/hook" "Skip" }}{{ end -}}
{{- $name := include "rabbitmq-workers.hashedName" (dict "root" .root "suffix" .name "content" (print $pod $spec)) -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" .root "component" .component "name" $name "annotations" $annotations) | nindent 2 }}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: {{ .deadline }}
  # Helm keeps a failed Job, and `kubectl apply` keeps all.
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      {{- $pod | nindent 6 }}
    spec:
      restartPolicy: Never
      {{- $spec | nindent 6 }}
{{- end -}}

{{/*
The code, as a ConfigMap's data. A key can't hold a slash, so admin.codeItems restores the paths.
Usage: dict "root" $ "packages" GLOB
*/}}
{{- define "rabbitmq-workers.admin.code" -}}
{{- range $path, $bytes := .root.Subcharts.runtime.Files.Glob (printf "admin/%s.{py,sh}" .packages) }}
{{ trimPrefix "admin/" $path | replace "/" "." }}: |
  {{- toString $bytes | trim | nindent 2 }}
{{- end }}
{{- end -}}

{{/* The `items` of that ConfigMap's volume. Usage: the same */}}
{{- define "rabbitmq-workers.admin.codeItems" -}}
{{- range $path, $_ := .root.Subcharts.runtime.Files.Glob (printf "admin/%s.{py,sh}" .packages) }}
- key: {{ trimPrefix "admin/" $path | replace "/" "." }}
  path: {{ trimPrefix "admin/" $path }}
{{- end }}
{{- end -}}

{{/* The variables that lead to the management API, as YAML. Usage: dict "root" $ "host" (a name of the Service) */}}
{{- define "rabbitmq-workers.admin.managementEnv" -}}
{{- $facts := .root.facts -}}
{{- if $facts.isShared -}}
{{- $external := .root.Values.externalBroker -}}
{{- with $external.management.url }}
MANAGEMENT_URL: {{ quote . }}
{{- end }}
{{- with $external.tls.serverName }}
MANAGEMENT_SERVER_NAME: {{ quote . }}
{{- end }}
{{- else -}}
MANAGEMENT_URL: {{ printf "%s://%s:%v%s" $facts.management.scheme .host $facts.management.number $facts.management.path | quote }}
DEFAULT_ADMINISTRATOR: {{ quote .root.Values.broker.auth.username }}
{{- if eq $facts.management.scheme "https" }}
MANAGEMENT_SERVER_NAME: {{ $facts.tls.serverName | default $facts.broker | quote }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
The volume sources below are optional, so that the program starts and says what is missing.
*/}}

{{/* The login and CA for an external broker, and the URL that names the workers' virtual host. Usage: root */}}
{{- define "rabbitmq-workers.admin.externalSources" -}}
{{- with .Values.externalBroker }}
- secret:
    name: {{ quote .management.existingSecret }}
    optional: true
    items:
      {{- range $name, $key := .management.secretKeys }}
      - key: {{ quote $key }}
        path: management/{{ $name }}
      {{- end }}
{{- if and .tls.existingSecret .tls.secretKeys.ca }}
- secret:
    name: {{ quote .tls.existingSecret }}
    optional: true
    items:
      - key: {{ quote .tls.secretKeys.ca }}
        path: ca.crt
{{- end }}
{{- if and .existingSecret (not .url) }}
- secret:
    name: {{ quote .existingSecret }}
    optional: true
    items:
      - key: {{ quote .secretKeys.url }}
        path: workers-url
{{- end }}
{{- end }}
{{- end -}}

{{/* Usage: root */}}
{{- define "rabbitmq-workers.admin.cookieSource" -}}
{{- with .facts.auth }}
- secret:
    name: {{ quote .secret }}
    optional: true
    items:
      - key: {{ quote .keys.erlangCookie }}
        path: erlang-cookie
{{- end }}
{{- end -}}

{{/* Usage: dict "root" $ "role" (a key of `.facts.users`) */}}
{{- define "rabbitmq-workers.admin.loginSource" -}}
{{- with (get .root.facts.users .role).login }}
- secret:
    name: {{ quote .secret }}
    optional: true
    items:
      - key: {{ quote .usernameKey }}
        path: users/{{ $.role }}/username
      - key: {{ quote .passwordKey }}
        path: users/{{ $.role }}/password
{{- end }}
{{- end -}}

{{/* Usage: root */}}
{{- define "rabbitmq-workers.admin.caSource" -}}
{{- if and .Values.broker.tls.enabled .facts.tls.keys.ca }}
- secret:
    name: {{ quote .facts.tls.server }}
    optional: true
    items:
      - key: {{ quote .facts.tls.keys.ca }}
        path: ca.crt
{{- end }}
{{- end -}}
