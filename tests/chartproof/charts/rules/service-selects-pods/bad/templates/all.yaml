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
  name: {{ .Release.Name }}-other-value
spec:
  selector:
    app: wbe
  ports:
    - port: 80
      targetPort: http
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-one-label-too-many
spec:
  selector:
    app: web
    release: {{ .Release.Name }}
  ports:
    - port: 80
      targetPort: http
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-other-namespace
  namespace: elsewhere
spec:
  selector:
    app: web
  ports:
    - port: 80
      targetPort: http
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-pod-of-no-stateful-set
spec:
  selector:
    app: web
    statefulset.kubernetes.io/pod-name: {{ .Release.Name }}-web-0
  ports:
    - port: 80
