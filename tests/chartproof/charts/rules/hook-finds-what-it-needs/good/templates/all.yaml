apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-kept
  annotations:
    helm.sh/resource-policy: keep
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-a-login
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}-migrate
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-5"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Release.Name }}-migrate
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-4"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: view
subjects:
  - kind: ServiceAccount
    name: {{ .Release.Name }}-migrate
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-migrate
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "odd"
spec:
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: {{ .Release.Name }}-migrate
      containers:
        - name: main
          image: main:1
          envFrom:
            - secretRef:
                name: {{ .Release.Name }}-a-login
            - configMapRef:
                name: {{ .Release.Name }}-settings
                optional: true
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-upgrade
  annotations:
    helm.sh/hook: pre-upgrade,post-install,test-success,pre-delete
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: main
          image: main:1
          envFrom:
            - configMapRef:
                name: {{ .Release.Name }}-settings
            - secretRef:
                name: {{ .Release.Name }}-a-login
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-clean
  annotations:
    helm.sh/hook: post-delete
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: main
          image: main:1
          envFrom:
            - configMapRef:
                name: {{ .Release.Name }}-kept
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-web
spec:
  containers:
    - name: main
      image: main:1
      envFrom:
        - secretRef:
            name: {{ .Release.Name }}-a-login
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-same-name
  annotations:
    helm.sh/hook: test
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-same-name
  annotations:
    helm.sh/hook: test
spec:
  containers:
    - name: main
      image: main:1
      envFrom:
        - configMapRef:
            name: {{ .Release.Name }}-same-name
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}-no-hook
  annotations:
    helm.sh/hook-delete-policy: hook-succeeded
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-uses-no-hook
  annotations:
    helm.sh/hook: pre-delete
spec:
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: {{ .Release.Name }}-no-hook
      containers:
        - name: main
          image: main:1
