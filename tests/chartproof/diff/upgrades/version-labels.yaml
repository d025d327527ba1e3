# Version labels aren't reported on their own, but they replace pods.
old:
  values.yaml: |
    tag: 1.27.0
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
          labels: {app: web, helm.sh/chart: "shop-{{ .Chart.Version }}"}
        spec:
          containers:
            - name: web
              image: nginx:{{ .Values.tag }}
    ---
    apiVersion: v1
    kind: Service
    metadata:
      name: web
      labels: {helm.sh/chart: "shop-{{ .Chart.Version }}", chart: "shop-{{ .Chart.Version }}"}
    spec:
      selector: {app: web}
      ports:
        - {name: http, port: 80, targetPort: http}
new: {}
level: patch
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  patch  Deployment/web: its 2 pods are replaced in a rolling update because of the new chart version
  verdict: patch (1 patch)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
