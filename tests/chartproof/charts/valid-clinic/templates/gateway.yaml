apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-gateway
spec:
  selector: {clinic/part: gateway}
  ports:
    - port: 9091
      targetPort: push
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-gateway
spec:
  selector: {matchLabels: {clinic/part: gateway}}
  template:
    metadata: {labels: {clinic/part: gateway}}
    spec:
      serviceAccountName: {{ .Release.Name }}-gateway
      containers:
        - name: gateway
          image: registry.example.com/push:11
          ports: [{name: push, containerPort: 9091}]
          env:
            - name: PEERS
              value: {{ .Release.Name }}-doctors:9000,{{ .Release.Name }}-patients:9000
            - name: RULES
              value: /etc/rules/alerts.yaml
          readinessProbe:
            exec: {command: [curl, --fail, "http://{{ .Release.Name }}-gateway:9091/-/ready"]}
          volumeMounts:
            - {name: rules, mountPath: /etc/rules}
      volumes:
        - name: rules
          configMap: {name: {{ .Release.Name }}-rules}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-rules
data: {{- (.Files.Glob "files/rules/*.yaml").AsConfig | nindent 2 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}-gateway
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}-ledger
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}-discovery
rules:
  - {apiGroups: [""], resources: [configmaps], resourceNames: [{{ .Release.Name }}-rules], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Release.Name }}-discovery
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}-discovery}
subjects:
  {{- range list "gateway" "ledger" }}
  - {kind: ServiceAccount, name: {{ $.Release.Name }}-{{ . }}, namespace: {{ $.Release.Namespace }}}
  {{- end }}
