apiVersion: v1
kind: Namespace
metadata:
  name: guarded
  labels:
    pod-security.kubernetes.io/enforce: baseline
---
apiVersion: v1
kind: Namespace
metadata:
  name: locked
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-host
  namespace: guarded
spec:
  hostNetwork: true
  securityContext:
    sysctls:
      - name: kernel.msgmax
        value: "65536"
    seccompProfile:
      type: Unconfined
  volumes:
    - name: node
      hostPath:
        path: /
  containers:
    - name: main
      image: main:1
      ports:
        - containerPort: 80
          hostPort: 8080
      securityContext:
        privileged: true
        procMount: Unmasked
        seLinuxOptions:
          type: spc_t
        windowsOptions:
          hostProcess: true
        capabilities:
          add: [SYS_ADMIN, CHOWN]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-root
  namespace: locked
spec:
  template:
    spec:
      securityContext:
        runAsUser: 0
      volumes:
        - name: share
          nfs:
            server: files
      containers:
        - name: main
          image: main:1
          securityContext:
            capabilities:
              add: [CHOWN]
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-anywhere
spec:
  containers:
    - name: main
      image: main:1
      securityContext:
        runAsNonRoot: true
        allowPrivilegeEscalation: false
