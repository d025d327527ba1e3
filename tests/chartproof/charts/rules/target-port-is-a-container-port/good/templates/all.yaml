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
          ports:
            - name: http
              containerPort: 8080
            - name: dns
              containerPort: 5353
              protocol: UDP
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-web
spec:
  selector:
    app: web
  ports:
    - name: p0
      port: 80
      targetPort: http
    - name: p1
      port: 8080
    - name: p2
      port: 81
      targetPort: 8080
    - name: p3
      port: 53
      targetPort: dns
      protocol: UDP
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-configured
spec:
  selector:
    app: web
  ports:
    - name: p4
      port: 9095
    - name: p5
      port: 443
      targetPort: {{ .Values.targetPort }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-configured
data:
  app.yaml: |
    grpc_listen_port: 9095
