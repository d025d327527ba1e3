apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-web
spec:
  replica: 2
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
        cached: true
    spec:
      containers:
        - image: web:1
          env:
            - name: PORT
              value: 8080
          ports:
            - containerPort: http
          resources:
            limits:
              memory: [1Gi]
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-login
stringData:
  pin: 4711
