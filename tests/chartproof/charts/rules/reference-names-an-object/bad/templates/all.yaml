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
      envFrom:
        - configMapRef:
            name: {{ .Release.Name }}-setings
      env:
        - name: PASSWORD
          valueFrom:
            secretKeyRef:
              name: {{ .Release.Name }}-logins
              key: password
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-volumes
spec:
  initContainers:
    - name: first
      image: first:1
      envFrom:
        - secretRef:
            name: literal
  containers:
    - name: main
      image: main:1
  volumes:
    - name: settings
      configMap:
        name: {{ .Release.Name }}-other
    - name: all
      projected:
        sources:
          - secret:
              name: {{ .Release.Name }}-projected
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-elsewhere
  namespace: elsewhere
spec:
  containers:
    - name: main
      image: main:1
      envFrom:
        - configMapRef:
            name: {{ .Release.Name }}-settings
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-fields
spec:
  serviceAccountName: {{ .Release.Name }}-runner
  priorityClassName: {{ .Release.Name }}-urgent
  imagePullSecrets:
    - name: registry
  containers:
    - name: main
      image: main:1
  volumes:
    - name: data
      persistentVolumeClaim:
        claimName: {{ .Release.Name }}-data
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}-web
spec:
  tls:
    - hosts: [web.example.com]
      secretName: {{ .Release.Name }}-tls
  rules:
    - http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ .Release.Name }}-web
                port:
                  name: http
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ .Release.Name }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ .Release.Name }}-reader
subjects:
  - kind: ServiceAccount
    name: {{ .Release.Name }}
    namespace: elsewhere
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ .Release.Name }}
spec:
  maxReplicas: 3
  scaleTargetRef:
    apiVersion: apps/v1
    kind: StatefulSet
    name: {{ .Release.Name }}-environment
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: {{ .Release.Name }}
spec:
  scaleTargetRef:
    name: {{ .Release.Name }}-consumer
  triggers:
    - type: rabbitmq
      authenticationRef:
        name: {{ .Release.Name }}-keda
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}-puller
imagePullSecrets:
  - name: {{ tpl .Values.ownByTemplate . }}
secrets:
  - name: {{ .Release.Name }}-token
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-alone
spec:
  serviceName: {{ .Release.Name }}-alone
  replicas: 3
  template:
    spec:
      containers: []
