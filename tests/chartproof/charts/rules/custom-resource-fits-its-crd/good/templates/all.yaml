apiVersion: example.com/v1
kind: Backup
metadata:
  name: {{ .Release.Name }}
spec:
  copies: 3
