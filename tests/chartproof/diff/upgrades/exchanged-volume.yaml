# The pods of a Deployment use another claim, and their data stays in the old one.
version: 2.0.0
old:
  values.yaml: |
    tag: 1.27.0
  templates/all.yaml: |
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: web
    spec:
      replicas: 2
      selector:
        matchLabels: {app: web}
      template:
        metadata:
          labels: {app: web}
        spec:
          containers:
            - name: web
              image: nginx:{{ .Values.tag }}
          volumes:
            - name: data
              persistentVolumeClaim: {claimName: data}
    ---
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: 1Gi}
new:
  templates/all.yaml:
    "{claimName: data}": "{claimName: data-2}"
  templates/claim.yaml: |
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: data-2
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: 9Gi}
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  Deployment/web volumes[data]: its data is in the claim data, and its new pods use data-2 instead
  minor  PersistentVolumeClaim/data-2: is new
  patch  Deployment/web: its 2 pods are replaced in a rolling update
         spec.template.spec.volumes[data].persistentVolumeClaim.claimName: "data" -> "data-2"
  verdict: major (1 major, 1 minor, 1 patch)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
