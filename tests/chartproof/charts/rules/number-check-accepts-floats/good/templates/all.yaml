apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
data:
  {{- if or (kindIs "int64" .Values.workers) (kindIs "float64" .Values.workers) }}
  workers: "{{ .Values.workers }}"
  {{- end }}
