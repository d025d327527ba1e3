apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-web
  labels: {app: web, release: {{ .Release.Name }}}
spec:
  containers:
    - name: main
      image: main:1
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-web
spec:
  podSelector: {}
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: wbe, release: {{ .Release.Name }}}
        - podSelector:
            matchLabels: {app: prometheus}
  egress:
    - to:
        - podSelector:
            matchLabels: {app: web, release: {{ .Release.Name }}}
