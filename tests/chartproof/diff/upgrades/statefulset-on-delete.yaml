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
  minor  StatefulSet/db: db runs postgres:17.3 instead of postgres:17.2: a minor bump
  minor  StatefulSet/log: log runs postgres:17.3 instead of postgres:17.2: a minor bump
  patch  StatefulSet/db: its pods keep running until someone deletes them (OnDelete)
         spec.template.spec.containers[db].image: "postgres:17.2" -> "postgres:17.3"
  patch  StatefulSet/log: its 3 pods are replaced one at a time, highest ordinal first
         spec.template.spec.containers[log].image: "postgres:17.2" -> "postgres:17.3"
  verdict: minor (2 minor, 2 patch)
  version 1.0.1 is too low: the changes need 1.1.0 or newer
