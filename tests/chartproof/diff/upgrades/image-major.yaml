# Only the image changes, by a major version.
version: 1.1.0
old:
  values.yaml: |
    tag: 1.27.0
  templates/all.yaml: deployment
new:
  values.yaml: |
    tag: 2.0.0
level: major
says: |
  shop 1.0.0 -> 1.1.0, 1 case: defaults
  major  Deployment/web: web runs nginx:2.0.0 instead of nginx:1.27.0: a major bump
  minor  values tag: has a new default
         tag: "1.27.0" -> "2.0.0"
  patch  Deployment/web: its 2 pods are replaced in a rolling update
         spec.template.spec.containers[web].image: "nginx:1.27.0" -> "nginx:2.0.0"
  verdict: major (1 major, 1 minor, 1 patch)
  version 1.1.0 is too low: the changes need 2.0.0 or newer
