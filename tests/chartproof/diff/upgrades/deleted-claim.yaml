# A deleted PersistentVolumeClaim loses its data, unless its resource policy is exactly `keep`.
version: 2.0.0
old:
  values.yaml: |
    size: 1Gi
  templates/all.yaml: |
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: {{ .Values.size }}}
    ---
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: misspelt
      annotations: {helm.sh/resource-policy: Keep}
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: {{ .Values.size }}}
    ---
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: kept
      annotations: {helm.sh/resource-policy: keep}
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: {{ .Values.size }}}
new:
  templates/all.yaml: |
    # no volumes any more
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  PersistentVolumeClaim/data, PersistentVolumeClaim/misspelt: is deleted: its data is deleted too, unless the volume's reclaim policy is Retain
  major  values size: is now ignored, although values.yaml still has it
         size: "1Gi" -> nothing
  minor  PersistentVolumeClaim/kept: leaves the release but stays in the cluster: resource-policy keep
  verdict: major (2 major, 1 minor)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
