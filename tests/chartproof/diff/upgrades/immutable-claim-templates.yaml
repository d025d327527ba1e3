# A StatefulSet's claim templates are immutable, including their size.
version: 2.0.0
old:
  templates/all.yaml: statefulset
new:
  templates/all.yaml:
    "storage: 10Gi": "storage: 20Gi"
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  StatefulSet/db spec.volumeClaimTemplates[data].spec.resources.requests.storage: is immutable, so the upgrade fails
         spec.volumeClaimTemplates[data].spec.resources.requests.storage: "10Gi" -> "20Gi"
  verdict: major (1 major)
  the upgrade fails in defaults
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
