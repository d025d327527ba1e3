apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
data:
  proxy.conf: |
    {{- .Files.Get "files/proxy.conf" | replace "NAME" .Release.Name | nindent 4 }}
  PASSWORD_FILE: /run/login/password
  SMTP_ADDR: {{ .Release.Name }}-mail:2525
  EVENTS: nats://{{ .Release.Name }}-cache.{{ .Release.Namespace }}.svc.cluster.local:6379
  shop.json: |
    {"api": "http://{{ .Release.Name }}-api:8000", "session": {"token": "${SESSION_TOKEN}"}}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-registry
type: kubernetes.io/dockerconfigjson
data:
  .dockerconfigjson: {{ `{"auths": {}}` | b64enc }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}-runner
imagePullSecrets:
  - name: {{ .Release.Name }}-registry
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}-watcher
rules:
  - apiGroups: [""]
    resources: [endpoints]
    verbs: [watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Release.Name }}-watchers
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ .Release.Name }}-watcher
subjects:
  - kind: ServiceAccount
    name: {{ .Release.Name }}-runner
    namespace: {{ .Release.Namespace }}
