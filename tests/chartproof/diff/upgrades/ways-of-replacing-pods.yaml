# How pods are replaced depends on the workload's kind and update strategy.
old:
  values.yaml: |
    tag: 1.27.0
  templates/all.yaml: |
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: one
    spec:
      replicas: 2
      strategy: {type: Recreate}
      selector:
        matchLabels: {app: one}
      template:
        metadata:
          labels: {app: one}
        spec:
          containers:
            - name: one
              image: nginx:{{ .Values.tag }}
    ---
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: db
    spec:
      replicas: 3
      updateStrategy: {rollingUpdate: {partition: 2}}
      serviceName: db
      selector:
        matchLabels: {app: db}
      template:
        metadata:
          labels: {app: db}
        spec:
          containers:
            - name: db
              image: nginx:{{ .Values.tag }}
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
    kind: DaemonSet
    metadata:
      name: agent
    spec:
      updateStrategy: {type: OnDelete}
      selector:
        matchLabels: {app: agent}
      template:
        metadata:
          labels: {app: agent}
        spec:
          containers:
            - name: agent
              image: nginx:{{ .Values.tag }}
    ---
    apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: set
    spec:
      replicas: 2
      selector:
        matchLabels: {app: set}
      template:
        metadata:
          labels: {app: set}
        spec:
          containers:
            - name: set
              image: nginx:{{ .Values.tag }}
new:
  values.yaml: |
    tag: 1.27.1
level: patch
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  patch  DaemonSet/agent, Deployment/one, ReplicaSet/set, StatefulSet/db: runs a new image, a patch bump
         nginx:1.27.0 -> nginx:1.27.1
         DaemonSet/agent: its pods keep running until someone deletes them (OnDelete)
         Deployment/one: its 2 pods are stopped before new ones start (Recreate)
         ReplicaSet/set: its pods keep running; only new pods use the new template
         StatefulSet/db: its 3 pods are replaced one at a time, highest ordinal first, except those below 2
  verdict: patch (1 patch)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
