{{- $web := printf "%s-web" .Release.Name }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $web }}
  labels: {app.kubernetes.io/component: web}
spec:
  selector:
    matchLabels: {app.kubernetes.io/component: web}
  template:
    metadata:
      labels: {app.kubernetes.io/component: web}
    spec:
      serviceAccountName: {{ $web }}
      containers:
        - name: web
          image: web:1
          ports:
            - {name: http, containerPort: 8080}
          envFrom:
            - configMapRef: {name: {{ $web }}-setings}
            - secretRef: {name: shared-login, optional: true}
          env:
            - {name: DATABASE_URL, value: "postgresql://{{ .Release.Name }}-database:5433/web"}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $web }}
  labels: {app.kubernetes.io/component: web}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $web }}-settings
  labels: {app.kubernetes.io/component: web}
data: {LOG_LEVEL: info}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $web }}
  labels: {app.kubernetes.io/component: web}
spec:
  selector: {app.kubernetes.io/component: wbe}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $web }}
  labels: {app.kubernetes.io/component: web}
spec:
  rules:
    - host: web.example.com
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ $web }}
                port: {name: http}
