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
  MQ_URL: {{ printf "amqp://user:hidden@%s-brokr:5672/" .Release.Name | b64enc }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-urls
data:
  port: amqp://{{ .Release.Name }}-broker:5671/
  scheme: http://{{ .Release.Name }}-broker
  qualified: amqp://broker.{{ .Release.Namespace }}.svc.cluster.local:5672/
  node: amqp://{{ .Release.Name }}-broker-0.{{ .Release.Name }}-broker-nods.{{ .Release.Namespace }}.svc:5672
  config.ini: |
    url = "amqp://broker:5672/%2f"
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-environment
spec:
  containers:
    - name: main
      image: main:1
      env:
        - name: MQ_URL
          value: amqp://user:$(PASSWORD)@rabbitmq-service:5672/
        - name: CACHE_HOST
          value: cache
        - name: BROKER_HOST
          value: {{ .Release.Name }}-broker
        - name: BROKER_PORT
          value: "5673"
        - name: STORE_ADDR
          value: store:9000
      args:
        - --broker={{ .Release.Name }}-broker:15672
        - --peer={{ .Release.Name }}-broker-0.{{ .Release.Name }}-peers:5672
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-file
data:
  BROKER_HOST: {{ .Release.Name }}-broker
  BROKER_PORT: "1"
  app.yaml: |
    upstream:
      server: {{ .Release.Name }}-upstream
  app.conf: |
    seeds {{ .Release.Name }}-broker.wrong.svc.cluster.local
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: {{ .Release.Name }}
spec:
  triggers:
    - type: rabbitmq
      metadata:
        host: http://{{ .Release.Name }}-brokr:15672
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-alias
spec:
  type: ExternalName
  externalName: {{ .Release.Name }}-gone.{{ .Release.Namespace }}.svc.cluster.local
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-scripts
data:
  beside.toml: |
    host = "{{ .Release.Name }}-broker"
    port = 5673
  before.yaml: |
    - port: 5674
      host: {{ .Release.Name }}-broker
  connect.sh: |
    nc -z -w 5 {{ .Release.Name }}-broker 5675
  device.sh: |
    exec 3<>/dev/tcp/{{ .Release.Name }}-borker/5672
  options.sh: |
    rabbitmq-diagnostics --host {{ .Release.Name }}-broker --port 5676
