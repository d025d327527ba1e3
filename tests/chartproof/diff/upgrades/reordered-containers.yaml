# The order of containers and environment variables matters, so reordering them replaces the pods.
old:
  templates/all.yaml: |
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: web
    spec:
      selector:
        matchLabels: {app: web}
      template:
        metadata:
          labels: {app: web}
        spec:
          initContainers:
            - {name: migrate, image: "web:1.0.0"}
            - {name: wait, image: "web:1.0.0"}
          containers:
            - {name: web, image: "web:1.0.0"}
new:
  templates/all.yaml:
    "name: migrate": "name: second"
    "name: wait": "name: migrate"
    "name: second": "name: wait"
level: patch
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  patch  Deployment/web: its pods are replaced in a rolling update
         spec.template.spec.initContainers.order: "migrate, wait" -> "wait, migrate"
  verdict: patch (1 patch)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
