apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-store
  labels:
    helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
spec:
  serviceName: {{ .Release.Name }}-0-1-0
  selector:
    matchLabels:
      app: store
      generation: "0.1.0"
  template:
    metadata:
      labels:
        app: store
        generation: "0.1.0"
        helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
    spec:
      containers:
        - name: main
          image: main:{{ .Chart.Version }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-migrate-{{ .Chart.Version | replace "." "-" }}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: main
          image: main:{{ .Chart.Version }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-fleeting
spec:
  ttlSecondsAfterFinished: 60
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: main
          image: main:{{ .Chart.Version }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-hook
  annotations:
    helm.sh/hook: pre-upgrade
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: main
          image: main:{{ .Chart.Version }}
{{- if .Release.IsInstall }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-first
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: main
          image: main:{{ .Chart.Version }}
{{- end }}
