{{/*
The pods that run charts/runtime/admin: the reconciler, the hooks and `helm test`. They take an ADMIN scope:
  root, component   as in any SCOPE
  command           the arguments of `python3 -m admin`
  env               variables, if any
  files             sources of the projected volume /run/secrets/rabbitmq, as YAML, if any
  toolsImage        the broker image, for a pod that needs the sidecar of _tools.tpl
  isPreHook         true for a hook that runs before the release's objects are updated, and can't rely on them
*/}}

{{/*
Stores their values in `.facts.admin`, on first use. They follow the broker's pod, so that values written for a cluster's
rules, such as OpenShift's user ids or tainted nodes, cover them too. Usage: root
*/}}
{{- define "rabbitmq-workers.facts.admin" -}}
{{- if not (hasKey .facts "admin") -}}
{{- $own := .Values.reconciler -}}
{{- $broker := .Values.broker -}}
{{- $account := include "rabbitmq-workers.serviceAccountName" (dict "root" . "component" "broker" "values" $broker) -}}
{{- /* An ordinary sidecar of a service mesh would keep a hook from ending. */ -}}
{{- $nativeSidecars := dict "sidecar.istio.io/nativeSidecar" "true" "config.alpha.linkerd.io/proxy-enable-native-sidecar" "true" -}}
{{- $_ := set .facts "admin" (dict
      "resources" $own.resources
      "podLabels" $own.podLabels
      "podAnnotations" (merge (dict) $own.podAnnotations $nativeSidecars)
      "nodeSelector" ($own.nodeSelector | default $broker.nodeSelector)
      "tolerations" ($own.tolerations | default $broker.tolerations)
      "affinity" (pick $broker.affinity "nodeAffinity")
      "priorityClassName" $broker.priorityClassName
      "podSecurityContext" $broker.podSecurityContext
      "securityContext" $broker.securityContext
      "dnsConfig" $broker.dnsConfig
      "serviceAccount" (dict "create" false "name" $account "automount" false)
      "terminationGracePeriodSeconds" 5) -}}
{{- end -}}
{{- end -}}

{{/* A pod spec with one container, which the caller may go on with. Usage: ADMIN */}}
{{- define "rabbitmq-workers.admin.podSpec" -}}
{{- $values := .root.facts.admin -}}
{{- $code := printf "%s-reconciler" .root.facts.fullname -}}
{{- if .isPreHook -}}
{{- $values = set (omit $values "serviceAccount") "serviceAccount" (dict "create" false "name" "" "automount" false) -}}
{{- $code = printf "%s-upgrade-guard" .root.facts.fullname -}}
{{- end -}}
{{ include "rabbitmq-workers.podSpec" (dict "root" .root "component" .component "values" $values) }}
volumes:
  - name: code
    configMap:
      name: {{ $code }}
  {{- with .files }}
  - name: secrets
    projected:
      sources:
        {{- trim . | nindent 8 }}
  {{- end }}
  {{- if .toolsImage }}
  {{- include "rabbitmq-workers.tools.volumes" .root | nindent 2 }}
initContainers:
  {{- include "rabbitmq-workers.tools.container" (dict "root" .root "image" .toolsImage) | nindent 2 }}
  {{- end }}
containers:
  - name: {{ .component }}
    {{- $image := .root.Values.reconciler.image }}
    image: {{ include "rabbitmq-workers.image" (dict "root" .root "image" $image "tag" (include "rabbitmq-workers.pythonTag" .root)) | quote }}
    imagePullPolicy: {{ $image.pullPolicy }}
    command: {{ concat (list "python3" "-m" "admin") .command | toJson }}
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

{{/* The program, as a ConfigMap's data. Usage: root */}}
{{- define "rabbitmq-workers.admin.code" -}}
{{- range $path, $text := .Subcharts.runtime.Files.Glob "admin/*.{py,sh}" }}
{{ base $path }}: |
  {{- toString $text | trim | nindent 2 }}
{{- end }}
{{- end -}}

{{/*
The variables that lead to the management API, as YAML.
Usage: dict "root" $ "management" (as in `.facts`) ["host" (another name of the Service)]
*/}}
{{- define "rabbitmq-workers.admin.managementEnv" -}}
{{- $service := .root.facts.broker -}}
MANAGEMENT_URL: {{ printf "%s://%s:%v%s" .management.scheme (.host | default $service) .management.number .management.path | quote }}
ADMINISTRATOR: {{ quote .root.Values.broker.auth.username }}
{{- if eq .management.scheme "https" }}
MANAGEMENT_SERVER_NAME: {{ .root.facts.tls.serverName | default $service | quote }}
{{- end }}
{{- end -}}

{{/*
The volume sources below are optional, so that the program starts and says what is missing.
*/}}

{{/* Usage: root */}}
{{- define "rabbitmq-workers.admin.cookieSource" -}}
{{- with include "rabbitmq-workers.cookie" . | fromYaml }}
- secret:
    name: {{ quote .secret }}
    optional: true
    items:
      - key: {{ quote .key }}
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
