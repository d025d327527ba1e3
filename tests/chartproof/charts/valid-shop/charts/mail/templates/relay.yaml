apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-mail
spec:
  selector:
    matchLabels: {mail: {{ .Release.Name }}}
  template:
    metadata:
      labels: {mail: {{ .Release.Name }}}
    spec:
      containers:
        - name: relay
          image: relay:1
          env:
            - name: SENDER
              value: {{ .Values.sender }}
            - name: SHOP_URL
              value: http://{{ .Release.Name }}-front:3000/
          ports:
            - name: smtp
              containerPort: 2525
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-mail
spec:
  selector: {mail: {{ .Release.Name }}}
  ports:
    - port: 2525
      targetPort: smtp
