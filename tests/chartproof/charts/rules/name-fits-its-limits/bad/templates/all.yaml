apiVersion: v1
kind: Service
metadata:
  name: 1st-{{ .Release.Name }}
  labels:
    app: web server
    example.com/a/b: c
    version: {{ repeat 8 "version-" | quote }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}_settings
  annotations:
    -note: said
data:
  "a b": c
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-broker
spec:
  template:
    metadata:
      labels:
        app: -broker
    spec:
      containers:
        - name: Broker
          ports:
            - name: management-metrics
              containerPort: 15672
      volumes:
        - name: data_1
---
apiVersion: v1
kind: Service
metadata:
  name: {{ printf "%s-broker-nodes" .Release.Name | trunc 55 | trimSuffix "-" }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ printf "%s-broker-clients" .Release.Name | trunc 55 | trimSuffix "-" }}
