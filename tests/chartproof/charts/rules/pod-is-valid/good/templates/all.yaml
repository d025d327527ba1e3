apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-web
spec:
  containers:
    - name: web
      image: web:1
      livenessProbe: {httpGet: {port: 80}}
