apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-web
  labels:
    app: web
spec:
  containers:
    - name: main
      image: main:1
      ports:
        - name: http
          containerPort: 8080
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-web
  labels:
    app: web-service
spec:
  selector:
    app: web
  ports:
    - name: web
      port: 80
      targetPort: http
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}-labels-of-the-pods
spec:
  selector:
    matchLabels:
      app: web
  endpoints:
    - port: web
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}-port-of-the-pods
spec:
  selector:
    matchLabels:
      app: web-service
  endpoints:
    - port: http
    - targetPort: 9090
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}-port-of-the-service
spec:
  selector:
    matchLabels:
      app: web
  podMetricsEndpoints:
    - port: web
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}-elsewhere
  namespace: elsewhere
spec:
  selector:
    matchLabels:
      app: web
  podMetricsEndpoints:
    - port: http
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}-anywhere
  namespace: elsewhere
spec:
  namespaceSelector:
    any: true
  selector:
    matchLabels:
      app: web
  podMetricsEndpoints:
    - port: metrics
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}-back-home
  namespace: elsewhere
spec:
  namespaceSelector:
    matchNames: [{{ .Release.Namespace }}]
  selector:
    matchLabels:
      app: web
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-unnamed-port
  labels:
    app: web
spec:
  containers:
    - name: main
      image: main:1
      ports:
        - containerPort: 9000
