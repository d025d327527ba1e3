apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-web
  labels:
    app: web
    empty: ""
    example.com/Version: v1_2.3
  annotations:
    example.com/note: any text, at any length
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name | trunc 45 | trimSuffix "-" }}-broker
spec:
  template:
    metadata:
      labels:
        app: broker
    spec:
      containers:
        - name: broker
          ports:
            - name: http-management
              containerPort: 15672
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}:Reader
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}.settings
data:
  config_1.YAML: "{}"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}.notes
  annotations:
    Example.COM/Note: the API server takes annotation keys in lower case
