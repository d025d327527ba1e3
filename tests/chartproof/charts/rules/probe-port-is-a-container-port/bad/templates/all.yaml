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
    spec:
      containers:
        - name: main
          image: main:1
          ports:
            - name: http
              containerPort: 8080
          startupProbe:
            grpc:
              port: 8081
          livenessProbe:
            httpGet:
              path: /
              port: htp
          readinessProbe:
            tcpSocket:
              port: metrics
          lifecycle:
            preStop:
              httpGet:
                path: /stop
                port: 9090
        - name: sidecar
          image: sidecar:1
          ports:
            - name: metrics
              containerPort: 9102
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-unnamed
spec:
  containers:
    - name: main
      image: main:1
      ports:
        - containerPort: 8080
      livenessProbe:
        httpGet:
          path: /
          port: http
