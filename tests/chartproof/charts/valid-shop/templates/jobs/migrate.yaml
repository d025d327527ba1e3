apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-migrate
  annotations:
    "helm.sh/hook": post-install,pre-upgrade
    "helm.sh/hook-weight": "3"
spec:
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: {{ .Release.Name }}-migrator
      containers:
        - name: migrate
          image: api:{{ .Chart.AppVersion }}
          env:
            {{- include "shop.databaseEnv" . | nindent 12 }}
          volumeMounts:
            - name: steps
              mountPath: /steps
      volumes:
        - name: steps
          configMap:
            name: {{ .Release.Name }}-steps
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-steps
  annotations:
    "helm.sh/hook": post-install,pre-upgrade
    "helm.sh/hook-weight": "1"
data:
  first.sql: create table if not exists goods ()
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}-migrator
