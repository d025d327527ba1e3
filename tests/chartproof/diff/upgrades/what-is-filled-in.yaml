# Spelling out the API server's defaults changes nothing.
version: 1.0.1
old:
  templates/all.yaml: statefulset
new:
  templates/all.yaml:
    "serviceName: db": "serviceName: db\n  podManagementPolicy: OrderedReady"
    "- metadata:": "- apiVersion: v1\n      kind: PersistentVolumeClaim\n      metadata:"
    "accessModes:": "volumeMode: Filesystem\n        accessModes:"
level: patch
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  verdict: patch (templates change, but no case shows how)
  other values may show a difference in: templates/all.yaml:8, templates/all.yaml:21-23, templates/all.yaml:26
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
