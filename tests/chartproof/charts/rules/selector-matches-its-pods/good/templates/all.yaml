apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-web
spec:
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
        tier: front
    spec:
      containers:
        - name: web
          image: web:1
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-without-selector
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: job
          image: job:1
