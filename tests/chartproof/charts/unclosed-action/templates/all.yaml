kind: ConfigMap
name: {{ .Release.Name
