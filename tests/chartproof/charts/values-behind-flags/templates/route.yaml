{{- if and .Values.route.enabled .Values.route.http.enabled }}
{{- $route := .Values.route.http }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-route
data:
  names: {{ join "," (required "hostnames are needed" $route.hostnames) }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-flags
data:
  http: {{ .Values.route.http.enabled | quote }}
