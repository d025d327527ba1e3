apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-wiki
stringData:
  password: {{ .Values.password | default (randAlphaNum 16) | quote }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-wiki
spec:
  selector:
    matchLabels:
      app: {{ .Release.Name }}-wiki
  template:
    metadata:
      labels:
        app: {{ .Release.Name }}-wiki
    spec:
      containers:
        - name: wiki
          image: example.com/wiki:1.4
          ports:
            - containerPort: {{ .Values.port }}
          envFrom:
            - secretRef:
                name: {{ .Release.Name }}-wiki
