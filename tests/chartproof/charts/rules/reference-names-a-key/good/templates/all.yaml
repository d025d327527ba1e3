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
  name: {{ .Release.Name }}-good
spec:
  containers:
    - name: main
      image: main:1
      envFrom:
        - configMapRef:
            name: {{ .Release.Name }}-settings
        - secretRef:
            name: {{ .Release.Name }}-login
        - secretRef:
            name: {{ .Release.Name }}-may-be-missing
            optional: true
      env:
        - name: COLOUR
          valueFrom:
            configMapKeyRef:
              name: {{ .Release.Name }}-settings
              key: colour
        - name: PASSWORD
          valueFrom:
            secretKeyRef:
              name: {{ .Release.Name }}-login
              key: password
        - name: PLAIN
          value: plain
        - name: NODE
          valueFrom:
            fieldRef:
              fieldPath: spec.nodeName
  volumes:
    - name: settings
      configMap:
        name: {{ .Release.Name }}-settings
        items:
          - key: logo
            path: logo.png
    - name: login
      secret:
        secretName: {{ .Release.Name }}-login
    - name: all
      projected:
        sources:
          - configMap:
              name: kube-root-ca.crt
          - secret:
              name: {{ .Release.Name }}-login
              items:
                - key: username
                  path: username
    - name: scratch
      emptyDir: {}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-tls
type: kubernetes.io/tls
data:
  tls.crt: AAAA
  tls.key: AAAA
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}
spec:
  tls:
    - secretName: {{ .Release.Name }}-tls
    - secretName: made-elsewhere
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-token
  annotations:
    kubernetes.io/service-account.name: default
type: kubernetes.io/service-account-token
---
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  name: {{ .Release.Name }}
spec:
  secretTargetRef:
    - parameter: host
      name: {{ .Release.Name }}-token
      key: token
