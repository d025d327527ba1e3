{{- include "rabbitmq-workers.facts" . -}}
{{- if .Values.broker.enabled -}}
{{- $scope := dict "root" . "component" "broker" "componentValues" .Values.broker -}}
{{- with .Values.broker -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (dict "annotations" .annotations) $scope) | nindent 2 }}
spec:
  replicas: {{ $.facts.replicas }}
  serviceName: {{ $.facts.broker }}-nodes
  # After a full shutdown, no broker is ready until a majority runs. Starting them in order would deadlock.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "rabbitmq-workers.selectorLabels" $scope | nindent 6 }}
  template:
    metadata:
      {{- $checksums := dict "configmap" $.facts.brokerFiles }}
      {{- $podMetadata := merge (dict "labels" $.facts.revision "checksums" $checksums) $scope }}
      {{- include "rabbitmq-workers.podMetadata" $podMetadata | nindent 6 }}
    spec:
      {{- $withoutAffinity := dict "root" $ "component" "broker" "componentValues" (omit . "affinity") }}
      {{- include "rabbitmq-workers.podSpec" $withoutAffinity | nindent 6 }}
      {{- with include "rabbitmq-workers.broker.affinity" $scope | fromJson }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .extraInitContainers }}
      initContainers:
        {{- include "rabbitmq-workers.rendered" (dict "root" $ "value" .) | nindent 8 }}
      {{- end }}
      containers:
        {{- /* Other charts use this name too, and pod annotations such as Datadog's refer to it. */}}
        - name: rabbitmq
          image: {{ include "rabbitmq-workers.broker.image" $ | quote }}
          imagePullPolicy: {{ .image.pullPolicy }}
          command: [bash, /etc/rabbitmq/conf.d/start.sh]
          {{- with .envFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- $chartEnv := include "rabbitmq-workers.broker.env" $ | fromYaml }}
          {{- include "rabbitmq-workers.env" (list $chartEnv .env) | nindent 10 }}
          ports:
            {{- range $.facts.ports }}
            - name: {{ quote .name }}
              containerPort: {{ .number }}
            {{- end }}
            - name: epmd
              containerPort: 4369
            - name: distribution
              containerPort: 25672
          {{- $management := $.facts.management }}
          {{- $ready := dict "httpGet" (dict
                "path" (printf "%s/api/health/checks/ready-to-serve-clients" $management.path)
                "port" $management.port
                "scheme" (upper $management.scheme)) }}
          {{- /* A broker has a liveness probe only if the values ask for one. */}}
          {{- $listens := and .livenessProbe (dict "tcpSocket" (dict "port" $.facts.listener.scheme)) }}
          {{- $defaults := dict "startupProbe" $ready "readinessProbe" $ready "livenessProbe" $listens }}
          {{- with include "rabbitmq-workers.probes" (dict "componentValues" . "defaults" $defaults) }}
          {{- . | nindent 10 }}
          {{- end }}
          lifecycle:
            preStop:
              exec:
                # Half of the grace period to wait for a quorum, a quarter to hand over queues, the rest to stop.
                command:
                  - bash
                  - -c
                  - |
                    rabbitmq-upgrade await_online_quorum_plus_one -t {{ div .terminationGracePeriodSeconds 2 }}
                    rabbitmq-upgrade drain -t {{ div .terminationGracePeriodSeconds 4 }}
          {{- $values := dict "resources" $.facts.resources.broker "securityContext" .securityContext }}
          {{- include "rabbitmq-workers.resourcesAndSecurity" $values | nindent 10 }}
          volumeMounts:
            - name: config
              mountPath: /etc/rabbitmq/conf.d
            - name: secrets
              mountPath: /run/secrets/rabbitmq
            - name: home
              mountPath: /var/lib/rabbitmq
            - name: data
              mountPath: /var/lib/rabbitmq/mnesia
            {{- if not (include "rabbitmq-workers.hasCustomTmp" $scope) }}
            - name: tmp
              mountPath: /tmp
            {{- end }}
            {{- if .tls.enabled }}
            - name: tls
              mountPath: /run/secrets/rabbitmq-tls
            {{- end }}
            {{- with .extraVolumeMounts }}
            {{- include "rabbitmq-workers.rendered" (dict "root" $ "value" .) | nindent 12 }}
            {{- end }}
        {{- with .extraContainers }}
        {{- include "rabbitmq-workers.rendered" (dict "root" $ "value" .) | nindent 8 }}
        {{- end }}
      volumes:
        - name: config
          configMap:
            name: {{ $.facts.broker }}
        - name: secrets
          secret:
            secretName: {{ quote $.facts.auth.secret }}
            defaultMode: 0440
            items:
              - key: {{ quote $.facts.auth.keys.erlangCookie }}
                path: erlang-cookie
        # In memory, because it holds the cookie.
        - name: home
          emptyDir:
            medium: Memory
            sizeLimit: 64Mi
        {{- if not (include "rabbitmq-workers.hasCustomTmp" $scope) }}
        - name: tmp
          emptyDir: {}
        {{- end }}
        {{- if .tls.enabled }}
        - name: tls
          secret:
            {{- include "rabbitmq-workers.broker.certificateSource" $ | nindent 12 }}
        {{- end }}
        {{- if not .persistence.enabled }}
        - name: data
          emptyDir: {}
        {{- else if .persistence.existingClaim }}
        - name: data
          persistentVolumeClaim:
            claimName: {{ quote .persistence.existingClaim }}
        {{- end }}
        {{- with .extraVolumes }}
        {{- include "rabbitmq-workers.rendered" (dict "root" $ "value" .) | nindent 8 }}
        {{- end }}
  {{- if and .persistence.enabled (not .persistence.existingClaim) }}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: {{ .persistence.retentionPolicy.whenDeleted }}
    whenScaled: {{ .persistence.retentionPolicy.whenScaled }}
  volumeClaimTemplates:
    - {{ include "rabbitmq-workers.broker.volumeClaim" $ | indent 6 | trim }}
  {{- end }}
{{- end }}
{{- end }}

{{/*
Prints broker.affinity with the preset's term added, as JSON. Even a single broker gets that term. If
the pod template depended on the number of brokers, scaling up would restart the running ones.
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.broker.affinity" -}}
  {{- $spread := .componentValues.podAntiAffinity -}}
  {{- $labels := include "rabbitmq-workers.selectorLabels" . | fromYaml -}}
  {{- $term := dict "labelSelector" (dict "matchLabels" $labels) "topologyKey" $spread.topologyKey -}}
  {{- $field := "requiredDuringSchedulingIgnoredDuringExecution" -}}
  {{- if eq $spread.preset "soft" -}}
    {{- $term = dict "weight" 100 "podAffinityTerm" $term -}}
    {{- $field = "preferredDuringSchedulingIgnoredDuringExecution" -}}
  {{- end -}}

  {{- $affinity := deepCopy .componentValues.affinity -}}
  {{- if ne $spread.preset "none" -}}
    {{- $ownTerms := get ($affinity.podAntiAffinity | default dict) $field | default list -}}
    {{- $_ := mergeOverwrite $affinity (dict "podAntiAffinity" (dict $field (append $ownTerms $term))) -}}
  {{- end -}}
  {{- toJson $affinity -}}
{{- end -}}

{{/* The environment variables that the chart gives a broker, as YAML. Usage: root */}}
{{- define "rabbitmq-workers.broker.env" -}}
POD_IPS: {fieldRef: {fieldPath: status.podIPs}}
POD_NAME: {fieldRef: {fieldPath: metadata.name}}
POD_NAMESPACE: {fieldRef: {fieldPath: metadata.namespace}}
RABBITMQ_CONF_ENV_FILE: /etc/rabbitmq/conf.d/environment.sh
RABBITMQ_ENABLED_PLUGINS_FILE: /etc/rabbitmq/conf.d/enabled_plugins
RABBITMQ_NODENAME: {{ include "rabbitmq-workers.broker.nodeName" . | quote }}
RABBITMQ_USE_LONGNAME: "true"
{{- if .Values.broker.advancedConfig }}
RABBITMQ_ADVANCED_CONFIG_FILE: /etc/rabbitmq/conf.d/advanced.config
{{- end }}
{{- end -}}
