# A changed ConfigMap replaces the pods that have its checksum, but not others that read it.
version: 1.1.0
old:
  values.yaml: |
    tag: 1.27.0
    color: red
  templates/settings.yaml: |
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: settings
    data:
      color: {{ .Values.color | default "none" | quote }}
  templates/all.yaml: |
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: web
    spec:
      replicas: 2
      selector:
        matchLabels: {app: web}
      template:
        metadata:
          labels: {app: web}
          annotations:
            checksum/settings: {{ include (print $.Template.BasePath "/settings.yaml") . | sha256sum }}
        spec:
          containers:
            - name: web
              image: nginx:{{ .Values.tag }}
              envFrom:
                - configMapRef: {name: settings}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: job
    spec:
      replicas: 2
      selector:
        matchLabels: {app: job}
      template:
        metadata:
          labels: {app: job}
        spec:
          containers:
            - name: job
              image: nginx:{{ .Values.tag }}
              env:
                - name: COLOR
                  valueFrom:
                    configMapKeyRef: {name: settings, key: color}
new:
  values.yaml: |
    tag: 1.27.0
    color: blue
level: minor
says: |
  shop 1.0.0 -> 1.1.0, 1 case: defaults
  minor  values color: has a new default
         color: "red" -> "blue"
  patch  Deployment/job: ConfigMap/settings changes, but the pods read it only at startup and are not restarted
  patch  ConfigMap/settings: changes in place
         data.color: "red" -> "blue"
  patch  Deployment/web: its 2 pods are replaced in a rolling update
         spec.template.metadata.annotations[checksum/settings]: "3cdff3b1..." -> "f5c8e1e8..."
         it reads ConfigMap/settings, which changes
  verdict: minor (1 minor, 3 patch)
  version 1.1.0 is high enough: the changes need 1.0.1 or newer
