# A StatefulSet's service name and pod management policy are immutable.
old:
  templates/all.yaml: statefulset
new:
  templates/all.yaml:
    "serviceName: db": "serviceName: db-nodes\n  podManagementPolicy: Parallel"
level: major
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  major  StatefulSet/db spec.podManagementPolicy: is immutable, so the upgrade fails
         spec.podManagementPolicy: nothing -> "Parallel"
  major  StatefulSet/db spec.serviceName: is immutable, so the upgrade fails
         spec.serviceName: "db" -> "db-nodes"
  verdict: major (2 major)
  the upgrade fails in defaults
  version 1.0.1 is too low: unless you fix the failure, the changes need 2.0.0 or newer
