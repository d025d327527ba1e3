{{- range $namespace := list "blue" "green" }}
{{- range $component := list "web" "worker" }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $.Release.Name }}-{{ $component }}
  namespace: {{ $namespace }}
spec:
  selector:
    matchLabels:
      app: {{ $.Chart.Name }}
      component: {{ $component }}
  template:
    metadata:
      labels:
        app: {{ $.Chart.Name }}
        component: {{ $component }}
    spec:
      containers:
        - name: main
          image: main:1
{{- end }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-once
  namespace: blue
spec:
  template:
    metadata:
      labels:
        app: {{ .Chart.Name }}
        component: web
    spec:
      restartPolicy: Never
      containers:
        - name: main
          image: main:1
