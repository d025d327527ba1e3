apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  DB_PASSWORD: hidden-one
  apiKey: hidden-two
  url: postgres://user:hidden-three@db.example.com/
  app.yaml: |
    server:
      port: 8080
      # password: only-a-comment
      client_secret: "hidden-four"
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
        - name: GITHUB_TOKEN
          value: hidden-f1ve
