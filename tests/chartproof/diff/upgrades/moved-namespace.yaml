# An object that moves to another namespace is deleted and created again.
version: 2.0.0
old:
  templates/all.yaml: |
    apiVersion: v1
    kind: Service
    metadata:
      name: web
    spec:
      selector: {app: web}
      ports:
        - {name: http, port: 80, targetPort: http}
new:
  templates/all.yaml: |
    apiVersion: v1
    kind: Service
    metadata:
      name: web
      namespace: front
    spec:
      selector: {app: web}
      ports:
        - {name: http, port: 80, targetPort: http}
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  Service/web: moves to namespace front: its name stops resolving
         metadata.namespace: nothing -> "front"
  verdict: major (1 major)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
