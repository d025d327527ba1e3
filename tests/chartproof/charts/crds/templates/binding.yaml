apiVersion: example.com/v1
kind: Binding
metadata:
  name: {{ .Release.Name }}
