apiVersion: v1
kind: Pod
metadata:
  name: web
  labels: {app: web}
spec:
  containers:
    - name: web
      image: web
      ports:
        - {name: http, containerPort: 8080}
---
apiVersion: v1
kind: Pod
metadata:
  name: store
  labels: {app: store}
spec:
  containers:
    - name: store
      image: store
      ports:
        - {name: sql, containerPort: 5432}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: of-the-service
spec:
  podSelector: {matchLabels: {app: web}}
  ingress:
    - ports:
        - port: 80
        - port: web
        - {port: 9000, endPort: 9999}
  egress:
    - to:
        - podSelector: {matchLabels: {app: store}}
      ports:
        - port: 3306
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: beside-one-that-is-there
spec:
  podSelector: {matchLabels: {app: web}}
  ingress:
    - ports:
        - port: http
        - port: https
