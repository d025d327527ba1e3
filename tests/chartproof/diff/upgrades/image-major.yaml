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
  major  Deployment/web: runs a new image, a major bump
         nginx:1.27.0 -> nginx:2.0.0
         its 2 pods are replaced in a rolling update
  verdict: major (1 major)
  version 1.1.0 is too low: the changes need 2.0.0 or newer
