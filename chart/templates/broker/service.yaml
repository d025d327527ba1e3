{{- include "rabbitmq-workers.facts" . -}}
{{- if .Values.broker.enabled -}}
{{- with .Values.broker.service -}}
{{- $scope := dict "root" $ "component" "broker" -}}
{{- $component := "broker" -}}
{{- if .ports -}}
{{- /*
Give the second Service another component label. The ServiceMonitor selects the component `broker`,
and would otherwise scrape each broker twice.
*/ -}}
{{- $component = "broker-external" -}}
# Has every port, for clients inside the cluster.
apiVersion: v1
kind: Service
metadata:
  {{- include "rabbitmq-workers.metadata" $scope | nindent 2 }}
spec:
  type: ClusterIP
  {{- include "rabbitmq-workers.broker.ipFamilies" . }}
  selector:
    {{- include "rabbitmq-workers.selectorLabels" $scope | nindent 4 }}
  ports:
    {{- include "rabbitmq-workers.broker.servicePorts" (dict "ports" $.facts.ports "nodePorts" dict) }}
---
{{ end -}}
apiVersion: v1
kind: Service
metadata:
  {{- $metadata := dict "root" $ "component" $component "annotations" .annotations }}
  {{- include "rabbitmq-workers.metadata" $metadata | nindent 2 }}
spec:
  type: {{ .type }}
  {{- include "rabbitmq-workers.broker.ipFamilies" . }}
  selector:
    {{- include "rabbitmq-workers.selectorLabels" $scope | nindent 4 }}
  {{- /* Kubernetes refuses the field on a ClusterIP Service, even with its default value. */}}
  {{- if and .externalTrafficPolicy (ne .type "ClusterIP") }}
  externalTrafficPolicy: {{ .externalTrafficPolicy }}
  {{- end }}
  {{- with .loadBalancerClass }}
  loadBalancerClass: {{ quote . }}
  {{- end }}
  {{- with .loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  ports:
    {{- $ports := $.facts.clientService.ports }}
    {{- include "rabbitmq-workers.broker.servicePorts" (dict "ports" $ports "nodePorts" .nodePorts) }}
{{- with $.facts.hiddenMetrics }}
---
# Keeps the metrics inside the cluster.
apiVersion: v1
kind: Service
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (dict "suffix" "metrics") $scope) | nindent 2 }}
spec:
  type: ClusterIP
  {{- include "rabbitmq-workers.broker.ipFamilies" $.Values.broker.service }}
  selector:
    {{- include "rabbitmq-workers.selectorLabels" $scope | nindent 4 }}
  ports:
    {{- include "rabbitmq-workers.broker.servicePorts" (dict "ports" . "nodePorts" dict) }}
{{- end }}
---
# Gives each broker a DNS name before it is ready, because brokers must find each other to become ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (dict "suffix" "nodes") $scope) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  {{- include "rabbitmq-workers.broker.ipFamilies" . }}
  selector:
    {{- include "rabbitmq-workers.selectorLabels" $scope | nindent 4 }}
  ports:
    - name: epmd
      port: 4369
      targetPort: epmd
    - name: distribution
      port: 25672
      targetPort: distribution
    {{- /*
    The reconciler and the hooks call the management API of individual brokers. List those ports,
    because a service mesh encrypts only the ports that a Service lists.
    */}}
    {{- range $.facts.ports }}
    {{- if eq .for "management" }}
    {{- include "rabbitmq-workers.broker.servicePorts" (dict "ports" (list .) "nodePorts" dict) }}
    {{- end }}
    {{- end }}
{{- with .alias }}
---
# Only a DNS alias: a second Service with endpoints would be scraped twice.
apiVersion: v1
kind: Service
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (dict "name" .) $scope) | nindent 2 }}
spec:
  type: ExternalName
  externalName: {{ $.facts.broker }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}
{{- end }}
{{- end }}
{{- end }}

{{/*
The entries of a Service's `ports`.
Usage: dict "ports" (entries of `.facts.ports`) "nodePorts" NUMBERS_BY_NAME
*/}}
{{- define "rabbitmq-workers.broker.servicePorts" -}}
    {{- range .ports }}
    - name: {{ quote .name }}
      port: {{ .number }}
      targetPort: {{ quote .name }}
      {{- with .protocol }}
      appProtocol: {{ . }}
      {{- end }}
      {{- with get $.nodePorts .name }}
      nodePort: {{ . }}
      {{- end }}
    {{- end }}
{{- end -}}
