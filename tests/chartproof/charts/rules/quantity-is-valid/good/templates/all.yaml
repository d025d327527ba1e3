apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-web
spec:
  containers:
    - name: web
      image: web:1
      resources:
        limits: {memory: 128Mi}
