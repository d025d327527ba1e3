{{- include "rabbitmq-workers.facts" . -}}
{{- if .Values.broker.enabled -}}
{{- /* A claim template has one data source for all, but each broker needs its own data back. */ -}}
{{- $keep := include "rabbitmq-workers.keep" . | fromYaml -}}
{{- range $ordinal, $source := .Values.broker.persistence.restoreFrom }}
{{- $claim := include "rabbitmq-workers.broker.volumeClaim" $ | fromYaml }}
{{- $_ := set $claim.metadata "name" (printf "data-%s-%d" $.facts.broker $ordinal) }}
{{- $_ := set $claim.metadata "namespace" $.Release.Namespace }}
{{- $_ := set $claim.metadata "annotations" (merge (dict) $keep $.Values.broker.persistence.annotations) }}
{{- $_ := set $claim.spec "dataSource" $source }}
---
# The StatefulSet uses a claim of this name instead of creating an empty one.
{{ toYaml $claim }}
{{- end }}
{{- end }}
