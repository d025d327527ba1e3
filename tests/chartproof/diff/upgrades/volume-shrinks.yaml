# A claim never shrinks.
version: 2.0.0
old:
  values.yaml: |
    size: 10Gi
  templates/all.yaml: |
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: {{ .Values.size }}}
new:
  values.yaml: |
    size: 8192Mi
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  PersistentVolumeClaim/data spec.resources.requests.storage: a claim cannot shrink, so the upgrade fails
         spec.resources.requests.storage: "10Gi" -> "8192Mi"
  minor  values size: has a new default
         size: "10Gi" -> "8192Mi"
  verdict: major (1 major, 1 minor)
  the upgrade fails in defaults
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
