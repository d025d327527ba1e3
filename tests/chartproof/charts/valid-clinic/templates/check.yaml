apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-check
  annotations: {helm.sh/hook: test}
spec:
  restartPolicy: Never
  containers:
    - name: check
      image: registry.example.com/curl:11
      envFrom: [{configMapRef: {name: {{ .Release.Name }}-check}}]
      command: [sh, -ec]
      args:
        - |
          # every part has to answer
          for part in doctors patients; do curl --fail "http://{{ .Release.Name }}-$part/ready"; done
          nc -z {{ .Release.Name }}-invoices 7432
          wget -qO- {{ .Release.Name }}-gateway:9091/metrics
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-check
  annotations: {helm.sh/hook: test, helm.sh/hook-weight: "-5"}
data: {ATTEMPTS: "3"}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-schema
  annotations: {helm.sh/hook: "post-install,post-upgrade"}
spec:
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: {{ .Release.Name }}-ledger
      containers:
        - name: schema
          image: registry.example.com/ledger:11
          args: [migrate, --to, "postgres://{{ .Release.Name }}-invoices:7432/events?sslmode=disable"]
          volumeMounts: [{name: keys, mountPath: /keys, readOnly: true}]
      volumes: [{name: keys, secret: {secretName: {{ .Release.Name }}-invoices-keys}}]
