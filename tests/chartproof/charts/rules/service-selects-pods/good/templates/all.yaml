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
    - port: 80
      targetPort: http
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-without-selector
spec:
  ports:
    - port: 80
      targetPort: http
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-elsewhere
spec:
  type: ExternalName
  externalName: example.com
  selector:
    app: elsewhere
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-store
spec:
  selector:
    matchLabels: {app: store}
  serviceName: {{ .Release.Name }}-first-of-the-store
  template:
    metadata:
      labels: {app: store}
    spec:
      containers:
        - name: store
          image: store:1
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-first-of-the-store
spec:
  selector:
    app: store
    statefulset.kubernetes.io/pod-name: {{ .Release.Name }}-store-0
  ports:
    - port: 80
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-scheduler
  namespace: kube-system
spec:
  clusterIP: None
  selector:
    component: kube-scheduler
  ports:
    - port: 10259
