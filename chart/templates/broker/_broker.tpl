{{/*
The broker's ports for clients, as a YAML list. `for` names the key of networkPolicy.from that opens
the port.
Usage: root
*/}}
{{- define "rabbitmq-workers.broker.ports" -}}
{{- if or (not .Values.broker.tls.enabled) .Values.broker.tls.plainListeners }}
- {name: amqp, number: 5672, protocol: amqp, for: amqp}
- {name: management, number: 15672, protocol: http, for: management}
- {name: metrics, number: 15692, protocol: http, for: metrics}
{{- end }}
{{- if .Values.broker.tls.enabled }}
- {name: amqps, number: 5671, protocol: amqps, for: amqp}
- {name: management-tls, number: 15671, protocol: https, for: management}
- {name: metrics-tls, number: 15691, protocol: https, for: metrics}
{{- end }}
{{- range .Values.broker.extraPorts }}
- {name: {{ quote .name }}, number: {{ .port }}, for: extraPorts}
{{- end }}
{{- end -}}

{{/*
Prints the broker's memory limit, memory watermark and free disk limit as JSON: {limit, watermark,
freeDisk}. Each is a string of bytes, or empty if unknown. The watermark is always absolute, because
a broker in a container may base a relative one on the node's memory.
Usage: root
*/}}
{{- define "rabbitmq-workers.broker.memory" -}}
  {{- $limit := include "rabbitmq-workers.bytes" (dig "limits" "memory" nil .facts.resources.broker) -}}
  {{- $given := include "rabbitmq-workers.text" .Values.broker.memoryWatermark -}}
  {{- $watermark := include "rabbitmq-workers.bytes" $given -}}
  {{- if and (hasSuffix "%" $given) $limit -}}
    {{- $watermark = div (mul (int64 $limit) (trimSuffix "%" $given | int64)) 100 | toString -}}
  {{- end -}}

  {{- /*
  The free disk limit is the watermark, but at most 2Gi: that is room for four write-ahead logs of
  the largest size, 512Mi.
  */ -}}
  {{- $freeDisk := and $watermark (min $watermark 2147483648 | toString) -}}
  {{- dict "limit" $limit "watermark" $watermark "freeDisk" $freeDisk | toJson -}}
{{- end -}}

{{/* The DNS name of one broker. Usage: dict "root" $ "ordinal" NUMBER */}}
{{- define "rabbitmq-workers.broker.host" -}}
  {{- $broker := .root.facts.broker -}}
  {{- $domain := printf "%s.svc.%s" .root.Release.Namespace .root.Values.clusterDomain -}}
  {{ $broker }}-{{ int .ordinal }}.{{ $broker }}-nodes.{{ $domain }}
{{- end -}}

{{/* The default node name. Kubernetes expands the variables. Usage: root */}}
{{- define "rabbitmq-workers.broker.nodeName" -}}
  rabbit@$(POD_NAME).{{ .facts.broker }}-nodes.$(POD_NAMESPACE).svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "rabbitmq-workers.broker.image" -}}
  {{- $tag := printf "%s-management" .Chart.AppVersion -}}
  {{- include "rabbitmq-workers.image" (dict "root" . "image" .Values.broker.image "tag" $tag) -}}
{{- end -}}

{{/*
The StatefulSet's claim template. It is immutable, so it leaves out commonLabels and version labels.
Usage: root
*/}}
{{- define "rabbitmq-workers.broker.volumeClaim" -}}
{{- with .Values.broker.persistence -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data
  labels:
    {{- include "rabbitmq-workers.selectorLabels" (dict "root" $ "component" "broker") | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  accessModes:
    {{- range .accessModes }}
    - {{ . }}
    {{- end }}
  {{- with coalesce .storageClass ($.Values.global).storageClass ($.Values.global).defaultStorageClass }}
  storageClassName: {{ eq . "-" | ternary "" . | quote }}
  {{- end }}
  resources:
    requests:
      storage: {{ .size }}
{{- end }}
{{- end -}}

{{/* The IP families of a Service of the brokers, indented for its spec. Usage: .Values.broker.service */}}
{{- define "rabbitmq-workers.broker.ipFamilies" -}}
{{- with .ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
{{- end }}
{{- with .ipFamilies }}
  ipFamilies:
    {{- toYaml . | nindent 4 }}
{{- end }}
{{- end -}}
