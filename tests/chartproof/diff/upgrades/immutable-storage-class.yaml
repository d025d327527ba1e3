# A StorageClass's parameters and a Secret's type are immutable. Stating a default is no change.
version: 2.0.0
old:
  templates/all.yaml: |
    apiVersion: storage.k8s.io/v1
    kind: StorageClass
    metadata:
      name: fast
    provisioner: example.org/disk
    parameters: {type: ssd}
    ---
    apiVersion: v1
    kind: Secret
    metadata:
      name: login
    stringData: {a: b}
new:
  templates/all.yaml:
    "{type: ssd}": "{type: nvme}\nreclaimPolicy: Delete"
    "stringData:": "type: kubernetes.io/basic-auth\nstringData:"
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  Secret/login type: is immutable, so the upgrade fails
         type: nothing -> "kubernetes.io/basic-auth"
  major  StorageClass/fast parameters.type: is immutable, so the upgrade fails
         parameters.type: "ssd" -> "nvme"
  verdict: major (2 major)
  the upgrade fails in defaults
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
