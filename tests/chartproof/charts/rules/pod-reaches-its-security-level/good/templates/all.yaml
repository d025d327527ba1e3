apiVersion: v1
kind: Namespace
metadata:
  name: locked
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: v1
kind: Namespace
metadata:
  name: open
  labels:
    pod-security.kubernetes.io/enforce: privileged
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-web
  namespace: locked
spec:
  template:
    spec:
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
        sysctls:
          - name: net.ipv4.tcp_syncookies
            value: "1"
      volumes:
        - name: scratch
          emptyDir: {}
      initContainers:
        - name: first
          image: main:1
          securityContext: &restricted
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
              add: [NET_BIND_SERVICE]
      containers:
        - name: main
          image: main:1
          securityContext: *restricted
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-driver
  namespace: open
spec:
  hostNetwork: true
  containers:
    - name: main
      image: main:1
      securityContext:
        privileged: true
