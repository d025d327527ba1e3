# A checksum that covers a ConfigMap's labels replaces pods although no data changes.
old:
  values.yaml: |
    tag: 1.27.0
  templates/settings.yaml: |
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: settings
      labels: {helm.sh/chart: "shop-{{ .Chart.Version }}"}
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
            checksum/config: {{ include (print $.Template.BasePath "/settings.yaml") . | sha256sum }}
            checksum/other: {{ .Chart.Version }}
        spec:
          containers:
            - name: web
              image: nginx:{{ .Values.tag }}
              envFrom:
                - configMapRef: {name: settings}
new: {}
level: patch
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  patch  Deployment/web: its 2 pods are replaced in a rolling update because of the new chart version
  verdict: patch (1 patch)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
