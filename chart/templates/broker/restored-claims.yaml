{{- include "rabbitmq-workers.facts" . -}}
{{- if .Values.broker.enabled -}}
{{- /*
Creates a claim for each broker from its backup. The StatefulSet's claim template can't do that,
because it has one data source for all brokers.
*/ -}}
{{- $template := include "rabbitmq-workers.broker.volumeClaim" . | fromYaml -}}
{{- $keep := dict
      "helm.sh/resource-policy" "keep"
      "argocd.argoproj.io/sync-options" "Prune=false,Delete=false"
      "argocd.argoproj.io/compare-options" "IgnoreExtraneous" -}}
{{- range $ordinal, $source := .Values.broker.persistence.restoreFrom }}
---
# The StatefulSet uses a claim of this name instead of creating an empty one.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $.facts.broker }}-{{ $ordinal }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- toYaml $template.metadata.labels | nindent 4 }}
  annotations:
    {{- merge $keep $.Values.broker.persistence.annotations | toYaml | nindent 4 }}
spec:
  {{- toYaml $template.spec | nindent 2 }}
  dataSource:
    {{- toYaml $source | nindent 4 }}
{{- end }}
{{- end }}
