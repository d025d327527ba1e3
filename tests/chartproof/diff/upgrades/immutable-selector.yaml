# A selector is immutable.
version: 2.0.0
old:
  values.yaml: |
    tag: 1.27.0
  templates/all.yaml: deployment
new:
  templates/all.yaml:
    "matchLabels: {app: web}": "matchLabels: {app: web, tier: front}"
    "labels: {app: web}": "labels: {app: web, tier: front}"
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  Deployment/web spec.selector.matchLabels.tier: is immutable, so the upgrade fails
         spec.selector.matchLabels.tier: nothing -> "front"
  patch  Deployment/web: its 2 pods are replaced in a rolling update
         spec.template.metadata.labels.tier: nothing -> "front"
  verdict: major (1 major, 1 patch)
  the upgrade fails in defaults
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
