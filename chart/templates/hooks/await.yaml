{{- /*
The await hook makes Helm wait until the brokers are updated and match the values. It prints what
the brokers refused, and what is left over on them.

Argo CD skips this hook. As a PostSync hook, it would keep a bad sync running until the hook can
start, and so block the next sync, which reverts the mistake.
*/ -}}
{{- include "rabbitmq-workers.facts" . -}}
{{- if .facts.hasReconciler -}}
{{- $scope := dict "root" . "component" "await" "values" .facts.admin -}}
{{- $image := include "rabbitmq-workers.admin.image" . -}}
{{- $code := include "rabbitmq-workers.admin.codeVolume" (dict "root" . "configMaps" .facts.adminCode) -}}
{{- /*
Each revision of the brokers gets its own Service name. Otherwise a DNS cache could answer with the
brokers of the previous revision.
*/ -}}
{{- $service := include "rabbitmq-workers.hashedName" (dict "root" . "suffix" "rollout" "content" (toJson .facts.revision)) -}}
{{- /*
A hook that fails, or outlasts Helm's --timeout, leaves the release in pending-rollback. So the Job
after a rollback has a short timeout, and only reports.
*/ -}}
{{- $timeout := int .Values.reconciler.timeoutSeconds -}}
{{- range list
      (dict "name" "await" "events" "post-install,post-upgrade" "timeout" $timeout)
      (dict "name" "rollback-await" "events" "post-rollback" "timeout" (min $timeout 120)) }}
{{- $inputs := print (include "rabbitmq-workers.hookInputs" $scope) .timeout $image $code $service $.facts.state.checksum }}
{{- $name := include "rabbitmq-workers.hashedName" (dict "root" $ "suffix" .name "content" $inputs) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- $annotations := include "rabbitmq-workers.hookJob" (dict "root" $ "hook" .events "logs" "hook-succeeded,hook-failed") | fromYaml }}
  {{- $_ := set $annotations "argocd.argoproj.io/hook" "Skip" }}
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "await" "name" $name "annotations" $annotations) | nindent 2 }}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: {{ add .timeout 300 }}
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      {{- include "rabbitmq-workers.podMetadata" $scope | nindent 6 }}
    spec:
      restartPolicy: Never
      {{- include "rabbitmq-workers.podSpec" $scope | nindent 6 }}
      containers:
        - name: await
          {{- $image | nindent 10 }}
          command:
            - python3
            - -m
            - admin
            - wait
            - --timeout={{ .timeout }}
            {{- if eq .events "post-rollback" }}
            - --report-only
            {{- end }}
            {{- if $.Values.broker.enabled }}
            - --service={{ $service }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}.
            - --hosts
            {{- range until $.facts.replicas }}
            - {{ include "rabbitmq-workers.broker.host" (dict "root" $ "ordinal" .) }}.
            {{- end }}
            {{- end }}
          env:
            - name: CHECKSUM
              value: {{ quote $.facts.state.checksum }}
            - name: PYTHONPATH
              value: /code
            - name: RECONCILER_URL
              value: http://{{ $.facts.fullname }}-reconciler:8080
          {{- include "rabbitmq-workers.resourcesAndSecurity" $scope.values | nindent 10 }}
          volumeMounts:
            - name: code
              mountPath: /code/admin
      volumes:
        {{- $code | nindent 8 }}
{{- end }}
{{- if .Values.broker.enabled }}
---
# Lists the brokers that are updated and ready, for the Jobs above.
apiVersion: v1
kind: Service
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "await" "name" $service "annotations" (dict
        "helm.sh/hook" "post-install,post-upgrade,post-rollback"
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
{{- end }}
{{- end }}
