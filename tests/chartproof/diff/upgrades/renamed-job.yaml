# A Job named after the version reruns. A kept claim stays under its old name.
version: 2.0.0
old:
  templates/all.yaml: |
    apiVersion: batch/v1
    kind: Job
    metadata:
      name: migrate-{{ .Chart.Version }}
    spec:
      template:
        spec:
          restartPolicy: Never
          containers:
            - {name: migrate, image: "migrate:1.0.0"}
    ---
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: data
      annotations: {helm.sh/resource-policy: keep}
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: 1Gi}
new:
  templates/all.yaml:
    "name: data": "name: files"
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  PersistentVolumeClaim/data: is renamed PersistentVolumeClaim/files, and the old one stays in the cluster: resource-policy keep
  patch  Job/migrate-1.0.0: runs again, as Job/migrate-2.0.0
  verdict: major (1 major, 1 patch)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
