# Adding a clusterIP fails, while removing it changes nothing.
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
    ---
    apiVersion: v1
    kind: Service
    metadata:
      name: headless
    spec:
      clusterIP: None
      selector: {app: web}
      ports:
        - {name: http, port: 80, targetPort: http}
new:
  templates/all.yaml:
    "clusterIP: None": ""
    "name: web\nspec:": "name: web\nspec:\n  clusterIP: None"
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  Service/web spec.clusterIP: is immutable, so the upgrade fails
         spec.clusterIP: nothing -> "None"
  patch  Service/headless: changes in place
         spec.clusterIP: "None" -> nothing
  verdict: major (1 major, 1 patch)
  the upgrade fails in defaults
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
