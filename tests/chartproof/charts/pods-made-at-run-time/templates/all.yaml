apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ .Release.Name }}-spawner
rules:
  - apiGroups: [""]
    resources: [pods, services]
    verbs: [get, create, delete]
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-hub
  labels: {app: hub, component: hub}
spec:
  containers:
    - name: hub
      image: hub:1
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-of-each-user
spec:
  podSelector:
    matchLabels: {component: single-user-server}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-misspelt
spec:
  selector: {app: hubb, component: hub}
  ports:
    - port: 80
