# Handing the replica count to an autoscaler first drops it to one.
version: 1.1.0
old:
  values.yaml: |
    tag: 1.27.0
  templates/all.yaml: deployment
new:
  templates/all.yaml:
    "replicas: 2": ""
  templates/autoscaler.yaml: |
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata:
      name: web
    spec:
      minReplicas: 2
      maxReplicas: 3
      scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
level: minor
says: |
  shop 1.0.0 -> 1.1.0, 1 case: defaults
  minor  HorizontalPodAutoscaler/web: is new
  minor  Deployment/web spec.replicas: is no longer set: 2 pods drop to 1 until an autoscaler adds more
  patch  Deployment/web: changes in place
         spec.replicas: 2 -> nothing
  verdict: minor (2 minor, 1 patch)
  version 1.1.0 is high enough: the changes need 1.0.1 or newer
