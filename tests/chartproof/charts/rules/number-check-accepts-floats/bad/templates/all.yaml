{{- /* A "float64" in a comment
doesn't count. */}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
data:
  workers: "{{ if kindIs "int64" .Values.workers }}{{ .Values.workers }}{{ else }}auto{{ end }}"
