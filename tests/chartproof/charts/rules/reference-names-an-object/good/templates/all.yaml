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
kind: Pod
metadata:
  name: {{ .Release.Name }}-given
spec:
  containers:
    - name: main
      image: main:1
  volumes:
    - name: given
      secret:
        secretName: {{ .Values.existingSecret }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}
imagePullSecrets:
  - name: {{ .Release.Name }}-external
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-store
spec:
  serviceName: ""
  replicas: 2
  selector:
    matchLabels:
      app: store
  template:
    metadata:
      labels:
        app: store
    spec:
      serviceAccountName: {{ .Release.Name }}
      priorityClassName: system-cluster-critical
      containers:
        - name: main
          image: main:1
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        storageClassName: fast
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-backup
spec:
  template:
    spec:
      serviceAccountName: default
      restartPolicy: Never
      containers:
        - name: main
          image: main:1
      volumes:
        - name: second
          persistentVolumeClaim:
            claimName: data-{{ .Release.Name }}-store-1
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Release.Name }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: view
subjects:
  - kind: ServiceAccount
    name: {{ .Release.Name }}
  - kind: ServiceAccount
    name: prometheus
    namespace: monitoring
  - kind: Group
    apiGroup: rbac.authorization.k8s.io
    name: admins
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
    name: {{ .Release.Name }}-store
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}
  annotations:
    cert-manager.io/cluster-issuer: letters
spec:
  ingressClassName: nginx
  tls:
    - hosts: [issued.example.com]
      secretName: {{ .Release.Name }}-issued
    - hosts: [wildcard.example.com]
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ .Release.Name }}
spec:
  secretName: {{ .Release.Name }}-certificate
  issuerRef:
    kind: ClusterIssuer
    name: letters
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata:
  name: {{ .Release.Name }}-external
---
apiVersion: bitnami.com/v1alpha1
kind: SealedSecret
metadata:
  name: {{ .Release.Name }}-sealed
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: {{ .Release.Name }}
spec:
  listeners:
    - tls:
        certificateRefs:
          - name: {{ .Release.Name }}-certificate
          - name: {{ .Release.Name }}-sealed
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-by-template
spec:
  containers:
    - name: main
      image: main:1
      envFrom:
        - secretRef:
            name: {{ tpl .Values.byTemplate . }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-makes-a-certificate
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: main
          image: main:1
          args: [create, --secret-name={{ .Release.Name }}-made-by-a-job]
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-webhook
spec:
  containers:
    - name: main
      image: main:1
  volumes:
    - name: certificate
      secret:
        secretName: {{ .Release.Name }}-made-by-a-job
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Release.Name }}
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: extension-apiserver-authentication-reader
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}-makes-secrets
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [made-by-a-program]
    verbs: [get, update]
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-reader
spec:
  containers:
    - name: main
      image: main:1
      envFrom:
        - secretRef:
            name: made-by-a-program
{{- range .Values.listed }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ required "each needs a name" .name }}
imagePullSecrets:
  - name: {{ .secret }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}-issuer
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create, get]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-issuer
data:
  config.json: |
    {"secretName": "{{ .Release.Name }}-issued"}
---
apiVersion: example.com/v1
kind: Collector
metadata:
  name: {{ .Release.Name }}-daemon
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-uses-what-programs-make
spec:
  serviceAccountName: {{ .Release.Name }}-daemon-collector
  containers:
    - name: main
      image: main:1
      envFrom:
        - secretRef:
            name: {{ .Release.Name }}-issued
