apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-web
spec:
  replicas: 2
  strategy:
    rollingUpdate:
      maxSurge: null
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
        cached: "true"
    spec:
      restartPolicy: Always
      {{- if .Values.sidecar }}
      initContainers:
        - name: sidecar
          restartPolicy: Always
      {{- end }}
      containers:
        - name: web
          image: web:1
          env:
            - name: PORT
              value: "8080"
          ports:
            - containerPort: 8080
          livenessProbe:
            httpGet:
              port: 8080
              path: /
          resources:
            limits:
              cpu: 1
              memory: 1Gi
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
data:
  8080: http
---
apiVersion: example.com/v1
kind: Queue
metadata:
  name: {{ .Release.Name }}-queue
spec: of any shape
