apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
data:
  colour: blue
binaryData:
  logo: AAAA
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-login
stringData:
  password: secret
data:
  username: dXNlcg==
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-environment
spec:
  containers:
    - name: main
      image: main:1
      env:
        - name: COLOUR
          valueFrom:
            configMapKeyRef:
              name: {{ .Release.Name }}-settings
              key: color
        - name: PASSWORD
          valueFrom:
            secretKeyRef:
              name: {{ .Release.Name }}-login
              key: PASSWORD
        - name: OPTIONAL
          valueFrom:
            secretKeyRef:
              name: {{ .Release.Name }}-login
              key: may-be-missing
              optional: true
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-volumes
spec:
  containers:
    - name: main
      image: main:1
  volumes:
    - name: login
      secret:
        secretName: {{ .Release.Name }}-login
        items:
          - key: user
            path: user
    - name: all
      projected:
        sources:
          - configMap:
              name: {{ .Release.Name }}-settings
              items:
                - key: logo.png
                  path: logo.png
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}
spec:
  tls:
    - secretName: {{ .Release.Name }}-login
---
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  name: {{ .Release.Name }}
spec:
  secretTargetRef:
    - parameter: host
      name: {{ .Release.Name }}-login
      key: url
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
spec:
  podMetricsEndpoints:
    - port: metrics
      basicAuth:
        username:
          name: {{ .Release.Name }}-login
          key: user
        password:
          name: {{ .Release.Name }}-login
          key: password
