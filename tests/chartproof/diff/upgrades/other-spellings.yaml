# Writing the same value differently is no change, even in an immutable field.
old:
  templates/all.yaml: |
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: db
    spec:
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
              ports:
                - containerPort: 5432
      volumeClaimTemplates:
        - metadata:
            name: data
          spec:
            accessModes: [ReadWriteOnce]
            resources:
              requests: {storage: 1Gi}
    ---
    apiVersion: batch/v1
    kind: Job
    metadata:
      name: migrate
    spec:
      template:
        spec:
          restartPolicy: Never
          containers:
            - name: migrate
              image: migrate:1.0.0
              resources:
                limits: {cpu: 1000m}
    ---
    apiVersion: v1
    kind: Secret
    metadata:
      name: login
    immutable: true
    stringData: {a: b}
new:
  templates/all.yaml:
    "containerPort: 5432": "{containerPort: 5432, protocol: TCP}"
    "storage: 1Gi": "storage: 1024Mi"
    "image: migrate:1.0.0": "image: migrate:1.0.0\n          terminationMessagePath: /dev/termination-log"
    "cpu: 1000m": "cpu: 1"
    "stringData: {a: b}": "data: {a: Yg==}"
level: patch
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  verdict: patch (templates change, but no case shows how)
  other values may show a difference in: templates/all.yaml:17, templates/all.yaml:24, templates/all.yaml:37, templates/all.yaml:39, templates/all.yaml:46
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
