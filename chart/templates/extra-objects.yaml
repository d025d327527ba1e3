{{- include "rabbitmq-workers.facts" . -}}
{{- /*
An object without a namespace gets the release's, unless it is of a common cluster-scoped kind. For
other cluster-scoped kinds that does no harm: Kubernetes ignores the namespace.
*/ -}}
{{- $clusterWide := print
      "^(Cluster.+|(Gateway|Ingress|Priority|Runtime|Storage)Class|.+WebhookConfiguration"
      "|Namespace|PersistentVolume|CustomResourceDefinition)$" -}}

{{- range .Values.extraObjects }}
{{- $text := include "rabbitmq-workers.rendered" (dict "root" $ "value" .) }}
{{- range $document := regexSplit "(?m)^---" $text -1 }}
{{- $object := fromYaml (print $document "\n") }}
{{- $metadata := $object.metadata }}
{{- $lacksNamespace := and (kindIs "map" $metadata) (not $metadata.namespace) }}
{{- if and $lacksNamespace (not (regexMatch $clusterWide (toString $object.kind))) }}
  {{- $_ := set $metadata "namespace" $.Release.Namespace }}
  {{- $document = toYaml $object }}
{{- end }}
---
{{ $document }}
{{- end }}
{{- end }}
