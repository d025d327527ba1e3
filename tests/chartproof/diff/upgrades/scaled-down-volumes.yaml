# Scaling down a StatefulSet with `whenScaled: Delete` deletes the removed pods' volumes.
version: 2.0.0
old:
  values.yaml: |
    replicas: 3
  templates/all.yaml: |
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: db
    spec:
      replicas: {{ .Values.replicas }}
      persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}
      serviceName: db
      selector:
        matchLabels: {app: db}
      template:
        metadata:
          labels: {app: db}
        spec:
          containers:
            - name: db
              image: postgres:17.2
              volumeMounts:
                - {name: data, mountPath: /data}
      volumeClaimTemplates:
        - metadata:
            name: data
          spec:
            accessModes: [ReadWriteOnce]
            resources:
              requests: {storage: 10Gi}
new:
  values.yaml: |
    replicas: 1
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  StatefulSet/db spec.replicas: drops from 3 to 1, which deletes the removed pods' claims data-db-* and their data (whenScaled: Delete)
  minor  values replicas: has a new default
         replicas: 3 -> 1
  patch  StatefulSet/db: changes in place
         spec.replicas: 3 -> 1
  verdict: major (1 major, 1 minor, 1 patch)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
