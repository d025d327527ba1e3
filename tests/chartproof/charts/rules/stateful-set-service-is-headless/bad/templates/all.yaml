{{- range $name, $service := dict "open" "nodes" "apart" "others" }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $.Release.Name }}-{{ $name }}
spec:
  serviceName: {{ $.Release.Name }}-{{ $service }}
  replicas: 3
  selector:
    matchLabels:
      app: {{ $name }}
  template:
    metadata:
      labels:
        app: {{ $name }}
    spec:
      containers:
        - name: main
          image: main:1
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
spec:
  selector:
    app: open
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-others
spec:
  clusterIP: None
  selector:
    app: open
