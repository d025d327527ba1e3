{{- define "settings" }}
port: {{ .port | quote }}
name: {{ .name }}
{{- end }}
{{- if ne .Values.licence "accepted" }}
{{- fail "licence must be accepted" }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
data: {{- include "settings" .Values.service | nindent 2 }}
  {{- if eq .Values.mode "cluster" }}
  mode: cluster
  {{- end }}
  {{- with .Values.extra }}
  {{- tpl (toYaml .) $ | nindent 2 }}
  {{- end }}
{{- if .Values.ingress.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-ingress
data:
  host: {{ index .Values "ingress" "host" }}
{{- end }}
