# OnDelete leaves pods alone; a rolling update does not.
version: 1.0.1
old:
  templates/all.yaml: |
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: db
    spec:
      replicas: 3
      updateStrategy: {type: OnDelete}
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
    ---
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: log
    spec:
      replicas: 3
      serviceName: db
      selector:
        matchLabels: {app: log}
      template:
        metadata:
          labels: {app: log}
        spec:
          containers:
            - name: log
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
  templates/all.yaml:
    "image: postgres:17.2": "image: postgres:17.3"
level: minor
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  minor  StatefulSet/db, StatefulSet/log: runs a new image, a minor bump
         postgres:17.2 -> postgres:17.3
         StatefulSet/db: its pods keep running until someone deletes them (OnDelete)
         StatefulSet/log: its 3 pods are replaced one at a time, highest ordinal first
  verdict: minor (1 minor)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer, and SemVer suggests 1.1.0
