# Changing a workload's kind deletes the old object and stops its pods.
version: 2.0.0
old:
  values.yaml: |
    tag: 1.27.0
  templates/all.yaml: deployment
new:
  templates/all.yaml:
    "kind: Deployment": "kind: StatefulSet"
    "replicas: 2": "replicas: 2\n  serviceName: web"
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  Deployment/web: becomes StatefulSet/web: its pods stop, and new pods start
  minor  StatefulSet/web: is new
  verdict: major (1 major, 1 minor)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
