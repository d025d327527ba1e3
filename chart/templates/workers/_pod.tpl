{{/* A worker's pod template. Usage: SCOPE */}}
{{- define "rabbitmq-workers.worker.template" -}}
{{- $name := include "rabbitmq-workers.componentName" . -}}
{{- $scope := merge (dict "environment" (include "rabbitmq-workers.worker.environment" (merge (dict "configMap" $name) .))) . -}}

{{- $fingerprints := dict
      "configmap" (include "rabbitmq-workers.worker.settings" .)
      "address" (include "rabbitmq-workers.worker.address" .) -}}
{{- with .root.facts.codeFiles }}{{ $_ := set $fingerprints "code-files" . }}{{ end -}}
{{- if not .hasImage }}{{ $_ := set $fingerprints "installer" .root.facts.installer.checksum }}{{ end -}}

{{- /* Most volumes belong to root, so a checkpoint needs fsGroup. On OpenShift the namespace provides the group. */ -}}
{{- $context := merge (dict) .values.podSecurityContext -}}
{{- if and (eq .resume "volume") $context.runAsGroup -}}
{{- $context = merge $context (dict "fsGroup" $context.runAsGroup "fsGroupChangePolicy" "OnRootMismatch") -}}
{{- end -}}

metadata:
  {{- include "rabbitmq-workers.podMetadata" (merge (dict "fingerprints" $fingerprints) .) | nindent 2 }}
spec:
  {{- include "rabbitmq-workers.podSpec" (merge (dict "podSecurityContext" $context) .) | nindent 2 }}
  {{- if .isJob }}
  restartPolicy: OnFailure
  {{- end }}
  initContainers:
    {{- /* These come first, because the worker may reach the broker through a sidecar. */}}
    {{- with .values.extraInitContainers }}
    {{- include "rabbitmq-workers.rendered" (dict "root" $.root "value" .) | nindent 4 }}
    {{- end }}
    {{- if .installs }}
    {{- include "rabbitmq-workers.installer.container" . | nindent 4 }}
    {{- end }}
    - name: wait-for-broker
      {{- include "rabbitmq-workers.worker.container" (merge (dict "command" "wait") $scope) | nindent 6 }}
  {{- with include "rabbitmq-workers.missingImage" .root }}
  # WARNING: {{ . }}.
  {{- end }}
  containers:
    - name: {{ quote .component }}
      {{- $command := eq .role "producer" | ternary "produce" "run" }}
      {{- include "rabbitmq-workers.worker.container" (merge (dict "command" $command "mountsResume" .resume) $scope) | nindent 6 }}
      ports:
        - name: metrics
          containerPort: 8080
      {{- $live := dict "httpGet" (dict "path" "/livez" "port" "metrics") }}
      {{- $ready := dict "httpGet" (dict "path" "/readyz" "port" "metrics") }}
      {{- $handlers := dict "startupProbe" $live "readinessProbe" $ready "livenessProbe" $live }}
      {{- with include "rabbitmq-workers.probes" (dict "values" .values "handlers" $handlers) }}
      {{- . | nindent 6 }}
      {{- end }}
    {{- with .values.extraContainers }}
    {{- include "rabbitmq-workers.rendered" (dict "root" $.root "value" .) | nindent 4 }}
    {{- end }}
  volumes:
    {{- include "rabbitmq-workers.worker.volumes" . | nindent 4 }}
    {{- if .resume }}
    - name: resume
      {{- if eq .resume "volume" }}
      persistentVolumeClaim:
        claimName: {{ .values.resume.existingClaim | default (printf "%s-resume" $name) | quote }}
      {{- else }}
      emptyDir: {}
      {{- end }}
    {{- end }}
{{- end -}}

{{/* The fields that all containers in a worker's pod share. Usage: SCOPE ["configMap" NAME] ["env" MAP] */}}
{{- define "rabbitmq-workers.worker.environment" -}}
{{- if or .configMap .values.existingSecret .values.envFrom }}
envFrom:
  {{- with .configMap }}
  - configMapRef:
      name: {{ . }}
  {{- end }}
  {{- with .values.existingSecret }}
  - secretRef:
      name: {{ quote . }}
  {{- end }}
  {{- with .values.envFrom }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}
{{- $paths := include "rabbitmq-workers.installer.paths" . | fromJson }}
{{ include "rabbitmq-workers.env" (list .root.facts.clientTls.env .values.env $paths .env) }}
{{ include "rabbitmq-workers.resourcesAndSecurity" .values }}
{{- end -}}

{{/*
A worker container, without its name.
Usage: SCOPE "environment" RENDERED_FIELDS ("command" "produce" | "installCommand" LIST) ["mountsResume" true]
*/}}
{{- define "rabbitmq-workers.worker.container" -}}
image: {{ quote .image }}
imagePullPolicy: {{ .pullPolicy }}
command: {{ .installCommand | default (list "workers" .command) | toJson }}
{{- if and .root.facts.codeFiles (not .hasImage) }}
workingDir: /src
{{- end }}
{{- .environment }}
volumeMounts:
  - name: login
    mountPath: /run/secrets/rabbitmq
  {{- if .root.facts.clientTls.sources }}
  - name: broker-tls
    mountPath: /run/secrets/broker-tls
  {{- end }}
  {{- if .root.facts.codeFiles }}
  - name: code-files
    mountPath: /src
  {{- end }}
  {{- if .installs }}
  - name: packages
    mountPath: /opt/packages
  {{- end }}
  {{- if .installCommand }}
  - name: installer
    mountPath: /installer
  {{- end }}
  {{- if not (include "rabbitmq-workers.hasOwnTmp" .) }}
  - name: temporary
    mountPath: /tmp
  {{- end }}
  {{- if .mountsResume }}
  - name: resume
    mountPath: /var/lib/workers
  {{- end }}
  {{- with .values.extraVolumeMounts }}
  {{- include "rabbitmq-workers.rendered" (dict "root" $.root "value" .) | nindent 2 }}
  {{- end }}
{{- end -}}

{{/* The volumes that a worker shares with the pod of `helm test`. Usage: SCOPE */}}
{{- define "rabbitmq-workers.worker.volumes" -}}
{{ include "rabbitmq-workers.worker.loginVolume" . }}
{{- with .root.facts.clientTls.sources }}
- name: broker-tls
  projected:
    sources:
      {{- toYaml . | nindent 6 }}
{{- end }}
{{- with .root.facts.codeFiles }}
- name: code-files
  configMap:
    name: {{ $.root.facts.fullname }}-worker-code
    {{- include "rabbitmq-workers.codeFiles.items" . | nindent 4 }}
{{- end }}
{{- if .installs }}
- name: installer
  configMap:
    name: {{ .root.facts.fullname }}-worker-installer
- name: packages
  emptyDir: {}
{{- end }}
{{- if not (include "rabbitmq-workers.hasOwnTmp" .) }}
- name: temporary
  emptyDir: {}
{{- end }}
{{- with .values.extraVolumes }}
{{ include "rabbitmq-workers.rendered" (dict "root" $.root "value" .) }}
{{- end }}
{{- end -}}
