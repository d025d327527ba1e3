apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-other-value
spec:
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: wbe
    spec:
      containers:
        - name: web
          image: web:1
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-other-label
spec:
  serviceName: web
  selector:
    matchLabels:
      component: web
  template:
    metadata:
      labels:
        componnet: web
    spec:
      containers:
        - name: web
          image: web:1
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ .Release.Name }}-no-labels
spec:
  selector:
    matchLabels:
      app: web
  template:
    spec:
      containers:
        - name: web
          image: web:1
