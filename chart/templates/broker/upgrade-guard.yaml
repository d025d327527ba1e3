{{- include "rabbitmq-workers.facts" . -}}
{{- $isGuarded := and .Values.broker.enabled .Values.broker.upgradeGuard.enabled .facts.version .facts.workers -}}
{{- /* Skip the guard if the image is unchanged, so that an upgrade can still repair broken brokers. */ -}}
{{- range dig "spec" "template" "spec" "containers" list .facts.liveStatefulSet -}}
{{- if and (eq .name "broker") (eq .image (include "rabbitmq-workers.broker.image" $)) }}{{ $isGuarded = false }}{{ end -}}
{{- end -}}
{{- if $isGuarded -}}
{{- $values := merge (dict
      "serviceAccount" (dict "create" false "name" "" "automount" false)
      "podLabels" dict
      "podAnnotations" dict
      "terminationGracePeriodSeconds" 5
    ) (pick .Values.producer "podSecurityContext" "nodeSelector" "tolerations") -}}
{{- $scope := dict "root" . "component" "upgrade-guard" "values" $values -}}
{{- $worker := first .facts.workers -}}
{{- /* The guard queries the running brokers, which may not have TLS yet. */ -}}
{{- $management := .facts.management -}}
{{- $ports := list -}}
{{- range dig "spec" "ports" list (lookup "v1" "Service" .Release.Namespace .facts.broker) }}{{ $ports = append $ports .name }}{{ end -}}
{{- if and (has "management" $ports) (not (has "management-tls" $ports)) -}}
{{- $management = dict "scheme" "http" "number" 15672 "path" .Values.broker.managementPath -}}
{{- end -}}
{{- $command := list "workers" "check-upgrade"
      "--management" (printf "%s://%s:%d%s" $management.scheme .facts.broker $management.number $management.path)
      "--credentials-dir" "/run/secrets/rabbitmq"
      "--username" .Values.broker.auth.username
      "--version" .facts.version -}}
{{- if eq $management.scheme "https" -}}
{{- if .facts.tls.keys.ca }}{{ $command = concat $command (list "--ca" "/run/secrets/broker-tls/ca.crt") }}{{ end -}}
{{- with .facts.tls.serverName }}{{ $command = concat $command (list "--server-name" .) }}{{ end -}}
{{- end -}}
# Checks that the running brokers can be upgraded to the new RabbitMQ version.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (dict "annotations" (dict
        "helm.sh/hook" "pre-upgrade"
        "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded"
        "helm.sh/hook-output-log-policy" "hook-failed"
      )) $scope) | nindent 2 }}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 300
  template:
    metadata:
      {{- include "rabbitmq-workers.podMetadata" $scope | nindent 6 }}
    spec:
      {{- include "rabbitmq-workers.podSpec" $scope | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: guard
          image: {{ $worker.image }}
          imagePullPolicy: {{ $worker.pullPolicy }}
          command: {{ toJson $command }}
          {{- include "rabbitmq-workers.resourcesAndSecurity" .Values.producer | nindent 10 }}
          volumeMounts:
            - name: login
              mountPath: /run/secrets/rabbitmq
            {{- $hasAuthority := and .Values.broker.tls.enabled .facts.tls.keys.ca }}
            {{- if $hasAuthority }}
            - name: broker-tls
              mountPath: /run/secrets/broker-tls
            {{- end }}
      volumes:
        {{- /* A pre-upgrade hook sees the old Secrets, which match the running brokers. They are optional so that the
               guard can report a missing one. */}}
        - name: login
          secret:
            {{- include "rabbitmq-workers.administrator.secret" . | nindent 12 }}
        {{- if $hasAuthority }}
        - name: broker-tls
          secret:
            secretName: {{ quote .facts.tls.server }}
            optional: true
            items:
              - key: {{ quote .facts.tls.keys.ca }}
                path: ca.crt
        {{- end }}
{{- end }}
