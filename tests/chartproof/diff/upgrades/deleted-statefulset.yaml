# Deleting this StatefulSet also deletes its data.
version: 2.0.0
old:
  templates/all.yaml: |
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: settings
    data:
      color: {{ .Values.color | default "none" | quote }}
    ---
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: db
    spec:
      replicas: 3
      persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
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
  templates/all.yaml: config-map
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  StatefulSet/db: is deleted: its pods stop, and its claims data-db-* are deleted with their data
  verdict: major (1 major)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
