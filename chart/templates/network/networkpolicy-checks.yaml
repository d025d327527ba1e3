{{- include "rabbitmq-workers.facts" . -}}
{{- if and .Values.networkPolicy.enabled .Values.broker.enabled }}
{{- $callers := dict
      "matchLabels" (.facts.releaseLabels | fromYaml)
      "matchExpressions" (list (dict
        "key" "app.kubernetes.io/component"
        "operator" "In"
        "values" (list "test" "upgrade-guard"))) }}
{{- $ports := include "rabbitmq-workers.networkPolicy.ports" (dict "root" . "for" "management") | trim }}
# `helm test` and the upgrade guard call the management API.
{{ include "rabbitmq-workers.networkPolicy.head" (dict "root" . "suffix" "checks") }}
spec:
  podSelector:
    {{- toYaml $callers | nindent 4 }}
  policyTypes: [Egress]
  egress:
    - to:
        - {{ include "rabbitmq-workers.networkPolicy.brokers" (dict "root" . "operator" "In") | indent 10 | trim }}
      ports:
        {{- $ports | nindent 8 }}
---
{{ include "rabbitmq-workers.networkPolicy.head" (dict "root" . "suffix" "broker-checks") }}
spec:
  {{- include "rabbitmq-workers.networkPolicy.brokers" (dict "root" . "operator" "In") | nindent 2 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            {{- toYaml $callers | nindent 12 }}
      ports:
        {{- $ports | nindent 8 }}
{{- end }}
