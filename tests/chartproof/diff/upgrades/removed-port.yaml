# Removing a port breaks its clients.
version: 1.1.0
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
  templates/all.yaml:
    "port: 80,": "port: 8080,"
level: major
says: |
  shop 1.0.0 -> 1.1.0, 1 case: defaults
  major  Service/web spec.ports: no longer exposes 80/TCP; new: 8080/TCP
  patch  Service/web: changes in place
         spec.ports[http].port: 80 -> 8080
  verdict: major (1 major, 1 patch)
  version 1.1.0 is too low: the changes need 2.0.0 or newer
