# The new selector only matches pods that don't exist yet.
version: 1.1.0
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
          labels: {app: web}
        spec:
          containers:
            - name: web
              image: nginx:{{ .Values.tag }}
    ---
    apiVersion: v1
    kind: Service
    metadata:
      name: web
    spec:
      selector: {app: web}
      ports:
        - {name: http, port: 80, targetPort: http}
new:
  templates/all.yaml:
    "labels: {app: web}": "labels: {app: web, tier: front}"
    "selector: {app: web}": "selector: {app: web, tier: front}"
level: minor
says: |
  shop 1.0.0 -> 1.1.0, 1 case: defaults
  minor  Service/web spec.selector: selects tier=front, which the running pods of Deployment/web lack: it has no endpoints until new pods are ready
  patch  Service/web: changes in place
         spec.selector.tier: nothing -> "front"
  patch  Deployment/web: its 2 pods are replaced in a rolling update
         spec.template.metadata.labels.tier: nothing -> "front"
  verdict: minor (1 minor, 2 patch)
  version 1.1.0 is high enough: the changes need 1.0.1 or newer
