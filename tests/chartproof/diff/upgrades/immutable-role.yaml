# A binding's role is immutable.
version: 2.0.0
old:
  templates/all.yaml: |
    apiVersion: rbac.authorization.k8s.io/v1
    kind: RoleBinding
    metadata:
      name: reader
    subjects:
      - {kind: ServiceAccount, name: reader}
    roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}
new:
  templates/all.yaml:
    "kind: Role, name: reader": "kind: ClusterRole, name: view"
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  RoleBinding/reader roleRef.kind: is immutable, so the upgrade fails
         roleRef.kind: "Role" -> "ClusterRole"
  major  RoleBinding/reader roleRef.name: is immutable, so the upgrade fails
         roleRef.name: "reader" -> "view"
  verdict: major (2 major)
  the upgrade fails in defaults
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
