apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-store
spec:
  serviceName: {{ .Release.Name }}-v{{ .Chart.Version | replace "." "-" }}
  selector:
    matchLabels:
      app: store
      helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
  template:
    metadata:
      labels:
        app: store
        helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
    spec:
      containers:
        - name: main
          image: main:1
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app.kubernetes.io/version: {{ .Chart.AppVersion | default "none" | quote }}
      spec:
        accessModes: [ReadWriteOnce]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-migrate
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: main
          image: main:{{ .Chart.Version }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-unchecked
  labels:
    helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
