apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
data:
  nginx.conf: ""
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-web
spec:
  initContainers:
    - name: first
      image: first:1
      volumeMounts:
        - name: scrtch
          mountPath: /scratch
  containers:
    - name: main
      image: main:1
      volumeMounts:
        - name: settings
          mountPath: /etc/nginx/nginx.conf
          subPath: nginx.cfg
        - name: renamed
          mountPath: /etc/nginx/mime.types
          subPath: nginx.conf
        - name: all
          mountPath: /labels
          subPath: info/annotations
  volumes:
    - name: scratch
      emptyDir: {}
    - name: settings
      configMap:
        name: {{ .Release.Name }}-settings
    - name: renamed
      configMap:
        name: {{ .Release.Name }}-settings
        items:
          - key: nginx.conf
            path: conf/main.conf
    - name: all
      projected:
        sources:
          - configMap:
              name: {{ .Release.Name }}-settings
          - downwardAPI:
              items:
                - path: info/labels
                  fieldRef:
                    fieldPath: metadata.labels
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-empty
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-bare
spec:
  containers:
    - name: main
      image: main:1
      volumeMounts:
        - name: data
          mountPath: /data
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-empty
spec:
  containers:
    - name: main
      image: main:1
      volumeMounts:
        - name: login
          mountPath: /run/login
          subPath: password
  volumes:
    - name: login
      secret:
        secretName: {{ .Release.Name }}-empty
