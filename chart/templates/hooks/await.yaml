{{- include "rabbitmq-workers.facts" . -}}
{{- if .facts.hasReconciler -}}
{{- $timeout := int .Values.reconciler.timeoutSeconds -}}
{{- $events := "post-install,post-upgrade,post-rollback" -}}
{{- $command := list "wait" "--timeout" (toString $timeout) -}}
{{- if .Values.broker.enabled -}}
{{- /* A name of its own for each revision, or DNS could answer with the last one from its cache. */ -}}
{{- $service := include "rabbitmq-workers.hashedName" (dict "root" . "suffix" "rollout" "content" (toJson .facts.revision)) -}}
{{- $command = concat $command (list "--service" (printf "%s.%s.svc.%s." $service .Release.Namespace .Values.clusterDomain) "--hosts") -}}
{{- range until .facts.replicas -}}
{{- $command = append $command (printf "%s." (include "rabbitmq-workers.broker.host" (dict "root" $ "ordinal" .))) -}}
{{- end -}}
# Lists the brokers that are updated and ready, for the Job below.
apiVersion: v1
kind: Service
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "await" "name" $service "annotations" (dict
        "helm.sh/hook" $events
        "helm.sh/hook-weight" "-1"
        "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded"
        "argocd.argoproj.io/hook" "Skip")) | nindent 2 }}
spec:
  clusterIP: None
  {{- include "rabbitmq-workers.broker.ipFamilies" .Values.broker.service }}
  selector:
    {{- include "rabbitmq-workers.selectorLabels" (dict "root" . "component" "broker") | nindent 4 }}
    {{- toYaml .facts.revision | nindent 4 }}
  ports:
    - name: epmd
      port: 4369
      targetPort: epmd
---
{{ end -}}
# Holds Helm until the brokers are updated and match the values, and prints what they refused or what is left over.
{{ include "rabbitmq-workers.admin.job" (dict
      "root" .
      "component" "await"
      "name" "await"
      "hook" $events
      "logs" "hook-succeeded,hook-failed"
      "deadline" (add $timeout 300)
      "command" $command
      "env" (dict "CHECKSUM" .facts.state.checksum "RECONCILER_URL" (printf "http://%s-reconciler:8080" .facts.fullname))) }}
{{- end }}
