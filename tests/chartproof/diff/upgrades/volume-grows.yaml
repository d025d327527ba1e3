# A claim may grow.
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
new:
  values.yaml: |
    size: 2048Mi
level: minor
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  minor  PersistentVolumeClaim/data spec.resources.requests.storage: the claim grows: the upgrade fails unless its class has allowVolumeExpansion
         spec.resources.requests.storage: "1Gi" -> "2048Mi"
  minor  values size: has a new default
         size: "1Gi" -> "2048Mi"
  verdict: minor (2 minor)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer, and SemVer suggests 1.1.0
