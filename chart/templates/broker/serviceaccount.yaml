{{- include "rabbitmq-workers.facts" . -}}
{{- $account := .Values.broker.serviceAccount -}}
{{- if and .Values.broker.enabled $account.create -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" . "component" "broker" "name" $account.name "annotations" $account.annotations) | nindent 2 }}
automountServiceAccountToken: false
{{- end }}
