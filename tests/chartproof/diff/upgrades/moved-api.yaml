# An object moves to another version of its API, and stays the same object.
version: 1.1.0
old:
  templates/all.yaml: |
    apiVersion: autoscaling/v2beta2
    kind: HorizontalPodAutoscaler
    metadata:
      name: web
    spec:
      maxReplicas: 3
      scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
new:
  templates/all.yaml:
    "apiVersion: autoscaling/v2beta2": "apiVersion: autoscaling/v2"
level: minor
says: |
  shop 1.0.0 -> 1.1.0, 1 case: defaults
  minor  HorizontalPodAutoscaler/web apiVersion: is autoscaling/v2 instead of autoscaling/v2beta2
  verdict: minor (1 minor)
  version 1.1.0 is high enough: the changes need 1.0.1 or newer
