apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
data:
  image: {{ .Values.image.repository }}:{{ .Values.image.tag }}
  name: {{ trunc 5 .Values.name }}
  labels: {{ toJson .Values.labels | quote }}
  {{- if .Values.cluster.enabled }}
  first: {{ first .Values.cluster.hosts }}
  {{- end }}
