# A case whose values differ between the charts is compared with both sets of values.
version: 2.0.0
old:
  values.yaml: |
    tag: 1.27.0
  templates/all.yaml: |
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: web
    spec:
      replicas: {{ .Values.size | default 1 | int }}
      selector:
        matchLabels: {app: web}
      template:
        metadata:
          labels: {app: web}
        spec:
          containers:
            - name: web
              image: nginx:{{ .Values.tag }}
  ci/large-values.yaml: |
    size: 3
new:
  templates/all.yaml:
    ".Values.size": ".Values.count"
  ci/large-values.yaml: |
    count: 3
level: patch
says: |
  shop 1.0.0 -> 2.0.0, 3 cases: defaults, large, large (old values)
  patch  Deployment/web: changes in place
         spec.replicas: 1 -> 3
         in large
  patch  Deployment/web: changes in place
         spec.replicas: 3 -> 1
         in large (old values)
  verdict: patch (2 patch)
  version 2.0.0 is high enough: the changes need 1.0.1 or newer
