apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-login
stringData:
  password: where-it-belongs
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  DB_PASSWORD_FILE: /run/secrets/password
  ADMIN_PASSWORD: ""
  TOKEN: $(TOKEN)
  tokenTTL: 3600s
  useToken: "true"
  existingSecret: {{ .Release.Name }}-login
  url: postgres://user:$(PASSWORD)@db.example.com/
  app.yaml: |
    # password: an-example
    password: ${DB_PASSWORD}
    token: /run/secrets/token
    secret: {{ "{{" }} vault "secret" {{ "}}" }}
    passwords:
      length: 12
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}
spec:
  containers:
    - name: main
      image: main:1
      env:
        - name: PASSWORD
          valueFrom:
            secretKeyRef:
              name: {{ .Release.Name }}-login
              key: password
        - name: AUTH_URL
          value: https://$(PASSWORD)@example.com
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-names
data:
  image-pull-secret: image-pull-secret
  start.sh: |
    etcd --initial-cluster-token=etcd-cluster
  settings.py: |
    def configure(password):
        client.password = password
