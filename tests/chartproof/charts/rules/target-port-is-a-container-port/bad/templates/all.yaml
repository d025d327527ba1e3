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
  name: {{ .Release.Name }}-other-name
spec:
  selector:
    app: web
  ports:
    - name: p0
      port: 80
      targetPort: htpp
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-other-number
spec:
  selector:
    app: web
  ports:
    - name: p0
      port: 80
      targetPort: 8081
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-no-target
spec:
  selector:
    app: web
  ports:
    - name: p0
      port: 80
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-other-protocol
spec:
  selector:
    app: web
  ports:
    - name: p0
      port: 53
      targetPort: dns
