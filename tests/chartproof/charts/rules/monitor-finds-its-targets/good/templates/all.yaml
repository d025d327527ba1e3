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
  name: {{ .Release.Name }}
  namespace: monitoring
spec:
  namespaceSelector:
    matchNames: [{{ .Release.Namespace }}]
  selector:
    matchLabels:
      app: web-service
  endpoints:
    - port: web
    - targetPort: http
    - targetPort: 8080
    - path: /metrics
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}-of-others
spec:
  namespaceSelector:
    matchNames: [kube-system]
  selector:
    matchLabels:
      app: dns
  endpoints:
    - port: metrics
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  namespace: monitoring
spec:
  namespaceSelector:
    any: true
  selector:
    matchExpressions:
      - key: app
        operator: Exists
  podMetricsEndpoints:
    - port: http
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-scheduler
  namespace: kube-system
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}-of-the-cluster
spec:
  namespaceSelector:
    matchNames: [kube-system]
  selector:
    matchLabels: {k8s-app: kubelet}
  endpoints:
    - port: https-metrics
