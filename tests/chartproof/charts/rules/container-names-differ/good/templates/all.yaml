apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      initContainers:
        - name: migrate
          image: web
        - name: proxy
          image: proxy
          restartPolicy: Always
      containers:
        - name: web
          image: web
---
apiVersion: v1
kind: Pod
metadata:
  name: of-another-pod
spec:
  initContainers:
    - {name: web, image: web}
  containers:
    - {name: main, image: web}
---
apiVersion: v1
kind: Pod
metadata:
  name: twice-in-one-list
spec:
  containers:
    - {name: main, image: web}
    - {name: main, image: web}
