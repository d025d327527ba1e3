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
  name: silent
  labels: {app: silent}
spec:
  containers:
    - name: silent
      image: silent
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: sound
spec:
  podSelector: {matchLabels: {app: web}}
  ingress:
    - ports:
        - port: http
        - port: 8080
        - {port: 8000, endPort: 8999}
        - {protocol: TCP}
    - {}
  egress:
    - ports:
        - port: 53
    - to:
        - podSelector: {}
          namespaceSelector: {}
      ports:
        - port: 443
    - to:
        - ipBlock: {cidr: 10.0.0.0/8}
      ports:
        - port: 5432
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: of-pods-that-declare-nothing
spec:
  podSelector: {matchLabels: {app: silent}}
  ingress:
    - ports:
        - port: 9000
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: of-all
spec:
  podSelector: {}
  ingress:
    - ports:
        - port: 9000
