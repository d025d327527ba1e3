{{- range $name, $kind := dict "web" "Deployment" "worker" "StatefulSet" }}
---
apiVersion: apps/v1
kind: {{ $kind }}
metadata:
  name: {{ $.Release.Name }}-{{ $name }}
spec:
  selector:
    matchLabels:
      app: {{ $.Chart.Name }}
  template:
    metadata:
      labels:
        app: {{ $.Chart.Name }}
        component: {{ $name }}
    spec:
      containers:
        - name: main
          image: main:1
{{- end }}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ .Release.Name }}-wide
spec:
  selector:
    matchExpressions:
      - key: component
        operator: In
        values: [wide, worker]
  template:
    metadata:
      labels:
        component: wide
    spec:
      containers:
        - name: main
          image: main:1
