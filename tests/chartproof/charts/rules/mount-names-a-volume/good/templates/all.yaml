apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-login
stringData:
  password: secret
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-token
  annotations:
    kubernetes.io/service-account.name: default
type: kubernetes.io/service-account-token
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-store
spec:
  selector:
    matchLabels:
      app: store
  template:
    metadata:
      labels:
        app: store
    spec:
      containers:
        - name: main
          image: main:1
          volumeMounts:
            - name: data
              mountPath: /data
              subPath: any/folder
            - name: login
              mountPath: /run/password
              subPath: password
            - name: token
              mountPath: /run/token
              subPath: token
            - name: renamed
              mountPath: /etc/app
              subPath: conf
            - name: elsewhere
              mountPath: /etc/elsewhere
              subPath: nobody-knows
            - name: all
              mountPath: /run/all
              subPath: token
      volumes:
        - name: login
          secret:
            secretName: {{ .Release.Name }}-login
        - name: token
          secret:
            secretName: {{ .Release.Name }}-token
        - name: renamed
          secret:
            secretName: {{ .Release.Name }}-login
            items:
              - key: password
                path: conf/password
        - name: elsewhere
          configMap:
            name: elsewhere
        - name: all
          projected:
            sources:
              - serviceAccountToken:
                  path: token
              - secret:
                  name: {{ .Release.Name }}-login
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
