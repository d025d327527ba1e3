apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-broker
spec:
  serviceName: {{ .Release.Name }}-broker-nodes
  selector:
    matchLabels:
      app: broker
  template:
    metadata:
      labels:
        app: broker
    spec:
      containers:
        - name: broker
          image: broker:1
          ports:
            - name: amqp
              containerPort: 5672
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-broker
spec:
  selector:
    app: broker
  ports:
    - name: amqp
      port: 5672
      targetPort: amqp
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-broker-nodes
spec:
  clusterIP: None
  selector:
    app: broker
  ports:
    - name: epmd
      port: 4369
      targetPort: amqp
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-urls
data:
  MQ_URL: {{ printf "amqp://user:p%%2Fss@%s-broker:5672/" .Release.Name | b64enc }}
  GIVEN: {{ printf "%s" (.Values.externalBroker).url | b64enc }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-urls
data:
  short: amqp://{{ .Release.Name }}-broker
  qualified: amqp://{{ .Release.Name }}-broker.{{ .Release.Namespace }}.svc.cluster.local:5672/
  node: amqp://{{ .Release.Name }}-broker-0.{{ .Release.Name }}-broker-nodes.{{ .Release.Namespace }}.svc:5672
  pods: amqp://{{ .Release.Name }}-broker-nodes:5672
  elsewhere: https://example.com/ and http://other.namespace.svc:99/ and http://127.0.0.1:15672
  local: http://localhost:8080/
  api: https://kubernetes.default.svc/
  variable: amqp://$(USER):$(PASSWORD)@$(HOST):5672/
  config.ini: |
    [broker]
    url = "amqp://{{ .Release.Name }}-broker:5672/%2f"
    # url = "amqp://an-example:5672/"
  pairs: {{ .Release.Name }}-broker:5672,{{ .Release.Name }}-broker-nodes:4369
  not-pairs: image=broker:3.13 time=12:30 uid=user:1000 at 127.0.0.1:8080 and ::1:8080
  nginx.conf: |
    set $upstream http://{{ .Release.Name }}-broker;
    proxy_pass $upstream:5672;
  server.yaml: |
    host: {{ .Release.Name }}-broker
    server: nginx
    address: 0.0.0.0
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-outside
spec:
  type: ExternalName
  externalName: broker.example.com
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}
spec:
  containers:
    - name: main
      image: main:1
      args: ["--peer={{ .Release.Name }}-broker-0.{{ .Release.Name }}-broker-nodes:5672", "--web=web:80"]
      env:
        - name: BROKER_HOST
          value: {{ .Release.Name }}-broker.{{ .Release.Namespace }}
        - name: BROKER_PORT
          value: "5672"
        - name: LISTEN_HOST
          value: 0.0.0.0
        - name: LISTEN_ADDR
          value: ":8080"
        - name: API_HOST
          value: localhost
        - name: OUTSIDE_ADDR
          value: {{ .Release.Name }}-outside:99
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-no-hosts
data:
  nginx.conf: |
    upstream portal {
      server {{ .Release.Name }}-broker:5672;
    }
    server {
      location / {
        proxy_pass http://portal/;
      }
    }
  origins: |
    kubernetes://apis/apps/v1, oci://images/broker, s3://backups/broker, file://etc/broker
  check.sh: |
    nc -z -w 5 {{ .Release.Name }}-broker 5672
    exec 3<>/dev/tcp/{{ .Release.Name }}-broker/5672
    rabbitmq-diagnostics -h {{ .Release.Name }}-broker -p 5672
  settings.toml: |
    host = "{{ .Release.Name }}-broker"
    port = 5672
    [metrics]
    host = "{{ .Release.Name }}-broker"
    queue_port = 1
---
apiVersion: example.com/v1
kind: Database
metadata:
  name: {{ .Release.Name }}-db
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-uses-what-an-operator-makes
data:
  url: postgres://{{ .Release.Name }}-db-rw:5432/app
