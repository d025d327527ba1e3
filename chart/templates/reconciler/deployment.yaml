{{- include "rabbitmq-workers.facts" . -}}
{{- if .facts.hasReconciler -}}
{{- /* After SIGTERM, the reconciler finishes its request, which may import many queues. */ -}}
{{- $values := merge (dict "terminationGracePeriodSeconds" 30) .facts.reconcilerPod -}}
{{- $scope := dict "root" . "component" "reconciler" "componentValues" $values -}}
{{- $env := include "rabbitmq-workers.reconciler.managementEnv" (dict "root" . "host" .facts.broker) | fromYaml -}}

{{- /*
Under Helm, this pod gets ready even if the broker doesn't match the values: the await hook reports
what the broker refused, and `--wait` starts that hook only once this pod is ready. Argo CD skips
the hook and sees only this pod's health, so there the pod is ready only once the broker matches.
*/ -}}
{{- $isUnderHelm := include "rabbitmq-workers.lookup.hasCluster" . -}}

{{- $hasTools := and .Values.broker.enabled (gt .facts.replicas 1) -}}
{{- if $hasTools -}}
  {{- $defaultContainer := dict "kubectl.kubernetes.io/default-container" "reconciler" -}}
  {{- $_ := set $values "podAnnotations" (merge $defaultContainer .facts.reconcilerPod.podAnnotations) -}}
{{- end -}}

{{- $checksums := dict "code" (include "rabbitmq-workers.reconciler.code" (dict "root" . "packages" "**")) -}}

# Makes the broker's users, permissions, queues, bindings and policies match the values.
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "rabbitmq-workers.metadata" $scope | nindent 2 }}
spec:
  # Two reconcilers with different values would undo each other's changes.
  replicas: 1
  strategy:
    type: Recreate
  {{- if not $isUnderHelm }}
  progressDeadlineSeconds: {{ int .Values.reconciler.timeoutSeconds }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "rabbitmq-workers.selectorLabels" $scope | nindent 6 }}
  template:
    metadata:
      {{- include "rabbitmq-workers.podMetadata" (merge (dict "checksums" $checksums) $scope) | nindent 6 }}
    spec:
      {{- include "rabbitmq-workers.podSpec" $scope | nindent 6 }}
      containers:
        - name: reconciler
          {{- include "rabbitmq-workers.reconciler.image" . | nindent 10 }}
          command: [python3, -m, admin, reconcile]
          {{- include "rabbitmq-workers.env" (list $env (dict
                "CHECKSUM" .facts.state.checksum
                "FILES_CHECKSUM" .facts.state.filesChecksum
                "PYTHONPATH" "/code"
                "RECONCILER_URL" "http://localhost:8080")) | nindent 10 }}
          {{- include "rabbitmq-workers.resourcesAndSecurity" .facts.reconcilerPod | nindent 10 }}
          volumeMounts:
            - name: code
              mountPath: /code/admin
            - name: secrets
              mountPath: /run/secrets/rabbitmq
            {{- if $hasTools }}
            - name: tools
              mountPath: /run/tools
            {{- end }}
          ports:
            - name: metrics
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: {{ empty $isUnderHelm | ternary "/matched" "/readyz" }}
              port: metrics
            periodSeconds: 2
            timeoutSeconds: 5
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 30
            timeoutSeconds: 10
        {{- if $hasTools }}
        # Not an init container: `doctor` must run even if the broker's image can't be pulled.
        {{- include "rabbitmq-workers.tools.container" $scope | nindent 8 }}
        {{- end }}
      volumes:
        {{- $code := dict "root" . "configMaps" .facts.reconcilerCode }}
        {{- include "rabbitmq-workers.reconciler.codeVolume" $code | nindent 8 }}
        # The desired state, and every Secret that it refers to.
        - name: secrets
          projected:
            sources:
              - configMap:
                  name: {{ .facts.fullname }}-reconciler-state
              {{- if .facts.isShared }}
              {{- include "rabbitmq-workers.reconciler.externalSources" . | trim | nindent 14 }}
              {{- else }}
              {{- include "rabbitmq-workers.reconciler.cookieSource" . | trim | nindent 14 }}
              {{- include "rabbitmq-workers.reconciler.caSource" . | trim | nindent 14 }}
              {{- range $role, $_ := .facts.users }}
              {{- $user := dict "root" $ "role" $role }}
              {{- include "rabbitmq-workers.reconciler.credentialsSource" $user | trim | nindent 14 }}
              {{- end }}
              {{- with .Values.broker.definitions.existingSecret }}
              {{- $import := dict "secret" . "key" $.Values.broker.definitions.secretKey "path" "import.json" }}
              {{- include "rabbitmq-workers.reconciler.keySource" $import | trim | nindent 14 }}
              {{- end }}
              {{- end }}
        {{- if $hasTools }}
        {{- include "rabbitmq-workers.tools.volumes" . | nindent 8 }}
        {{- end }}
{{- end }}
