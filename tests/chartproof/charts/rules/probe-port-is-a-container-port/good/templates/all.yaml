apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ .Release.Name }}-nightly
spec:
  schedule: "@daily"
  jobTemplate:
    spec:
      template:
        spec:
          containers:
            - name: main
              image: main:1
              ports:
                - name: http
                  containerPort: 8080
              livenessProbe:
                httpGet:
                  path: /
                  port: http
              readinessProbe:
                tcpSocket:
                  port: "9102"
              startupProbe:
                exec:
                  command: ["true"]
              lifecycle:
                postStart:
                  httpGet:
                    host: example.com
                    path: /
                    port: 443
            - name: sidecar
              image: sidecar:1
              ports:
                - containerPort: 9102
            - name: undeclared
              image: undeclared:1
              livenessProbe:
                tcpSocket:
                  port: 7070
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-undeclared
spec:
  containers:
    - name: main
      image: main:1
      livenessProbe:
        tcpSocket:
          port: 8080
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-configured
spec:
  containers:
    - name: main
      image: main:1
      args: ["--health-probe-bind-address=:8081"]
      ports:
        - name: http
          containerPort: 8080
      livenessProbe:
        httpGet:
          port: 8081
      readinessProbe: {{- toYaml .Values.readinessProbe | nindent 8 }}
