apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
data:
  port: {{ with .Values.service }}{{ .port | quote }}{{ end }}
  token: {{ randAlphaNum 20 }}
  {{- if eq .Values.mode "cluster" }}
  mode: cluster
  {{- end }}
  {{- range $key, $value := .Values.settings }}
  {{ $key }}: {{ $value | quote }}
  {{- end }}
{{- if .Values.ingress.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-ingress
data:
  host: {{ .Values.ingress.host }}
{{- end }}
{{- if .Values.proxy.url }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-proxy
data: {{- toYaml .Values.proxy.headers | nindent 2 }}
{{- end }}
