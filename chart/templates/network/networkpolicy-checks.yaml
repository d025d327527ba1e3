{{- include "rabbitmq-workers.facts" . -}}
{{- if and .Values.networkPolicy.enabled .facts.hasReconciler }}
{{- $toBrokers := include "rabbitmq-workers.networkPolicy.components" (dict "root" . "names" (list "reconciler" "doctor" "upgrade-guard")) }}
{{- $withTools := include "rabbitmq-workers.networkPolicy.components" (dict "root" . "names" (list "reconciler" "upgrade-guard" "await")) }}
{{- $toReconciler := include "rabbitmq-workers.networkPolicy.components" (dict "root" . "names" (list "await" "doctor")) }}
{{- $reconciler := include "rabbitmq-workers.networkPolicy.components" (dict "root" . "names" (list "reconciler")) }}
{{- $brokers := include "rabbitmq-workers.networkPolicy.brokers" (dict "root" . "operator" "In") }}
{{- $management := include "rabbitmq-workers.networkPolicy.ports" (dict "root" . "for" "management") | trim }}
{{- if .facts.isShared }}
# The reconciler, `helm test` and the hook before a change call the management API.
{{ include "rabbitmq-workers.networkPolicy.head" (dict "root" . "suffix" "checks") }}
spec:
  {{- include "rabbitmq-workers.networkPolicy.components" (dict "root" . "names" (list "reconciler" "doctor" "admission")) | nindent 2 }}
  policyTypes: [Egress]
  egress:
    - ports:
        {{- range .Values.networkPolicy.externalBroker.managementPorts }}
        - protocol: TCP
          port: {{ . }}
        {{- end }}
      {{- with .Values.networkPolicy.externalBroker.to }}
      to:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- else }}
# The reconciler, `helm test` and the guards call the management API.
{{ include "rabbitmq-workers.networkPolicy.head" (dict "root" . "suffix" "checks") }}
spec:
  {{- $toBrokers | nindent 2 }}
  policyTypes: [Egress]
  egress:
    - to:
        - {{ $brokers | indent 10 | trim }}
      ports:
        {{- $management | nindent 8 }}
---
{{ include "rabbitmq-workers.networkPolicy.head" (dict "root" . "suffix" "broker-checks") }}
spec:
  {{- $brokers | nindent 2 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - {{ $toBrokers | indent 10 | trim }}
      ports:
        {{- $management | nindent 8 }}
---
# The reconciler and the guards run RabbitMQ's tools, which need epmd and Erlang distribution. Helm's hook asks epmd.
{{ include "rabbitmq-workers.networkPolicy.head" (dict "root" . "suffix" "tools") }}
spec:
  {{- $withTools | nindent 2 }}
  policyTypes: [Egress]
  egress:
    - to:
        - {{ $brokers | indent 10 | trim }}
      ports:
        - protocol: TCP
          port: 4369
        - protocol: TCP
          port: 25672
---
{{ include "rabbitmq-workers.networkPolicy.head" (dict "root" . "suffix" "broker-tools") }}
spec:
  {{- $brokers | nindent 2 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - {{ $withTools | indent 10 | trim }}
      ports:
        - protocol: TCP
          port: 4369
        - protocol: TCP
          port: 25672
{{- end }}
---
# Helm's hook and `helm test` ask the reconciler for its status.
{{ include "rabbitmq-workers.networkPolicy.head" (dict "root" . "suffix" "status") }}
spec:
  {{- $toReconciler | nindent 2 }}
  policyTypes: [Egress]
  egress:
    - to:
        - {{ $reconciler | indent 10 | trim }}
      ports:
        - protocol: TCP
          port: 8080
---
{{ include "rabbitmq-workers.networkPolicy.head" (dict "root" . "suffix" "reconciler") }}
spec:
  {{- $reconciler | nindent 2 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - {{ $toReconciler | indent 10 | trim }}
      ports:
        - protocol: TCP
          port: 8080
{{- end }}
