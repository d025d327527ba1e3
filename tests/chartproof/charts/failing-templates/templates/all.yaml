apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  {{- if eq .Values.fault "nil" }}
  value: {{ .Values.no.such.value }}
  {{- else if eq .Values.fault "include" }}
  value: {{ include "failing.deep" . }}
  {{- else if eq .Values.fault "no map" }}
  value: {{ .Values.fault.deeper }}
  {{- else if eq .Values.fault "no template" }}
  value: {{ include "failing.deeep" . }}
  {{- else if eq .Values.fault "tpl" }}
  value: {{ tpl "{{ .Values.no.such.value }}" . }}
  {{- else if eq .Values.fault "fail" }}
  value: {{ fail "this cannot be\nand that neither" }}
  {{- else if eq .Values.fault "required" }}
  value: {{ required "password is needed" .Values.password }}
  {{- else if eq .Values.fault "yaml" }}
  value: a: b
  {{- else if eq .Values.fault "list" }}
---
- no mapping
  {{- end }}
