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
        - name: main
          image: main:1
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app: web
    matchExpressions:
      - {key: tier, operator: In, values: [front, back]}
      - {key: app, operator: Exists}
      - {key: job, operator: DoesNotExist}
      - {key: tier, operator: NotIn, values: [back]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-all
  namespace: elsewhere
spec:
  podSelector: {}
