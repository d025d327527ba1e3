{{- include "rabbitmq-workers.facts" . -}}
{{- $account := .Values.broker.serviceAccount -}}
{{- if and .Values.broker.enabled $account.create -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- $metadata := dict "root" . "component" "broker" "name" $account.name "annotations" $account.annotations }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
automountServiceAccountToken: false
{{- end }}
