# Replaced pods read their new configuration, also if only one of the two changes is routine.
# The pods of `job` and `db` aren't replaced, so their configuration does go stale.
old:
  templates/all.yaml: |
    apiVersion: v1
    kind: Secret
    metadata: {name: random}
    stringData: {password: "{{ randAlphaNum 12 }}"}
    ---
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: settings}
    data: {color: red}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: api}
    spec:
      selector: {matchLabels: {app: api}}
      template:
        metadata: {labels: {app: api}}
        spec: {containers: [{name: api, image: "api:1.0.0", envFrom: [secretRef: {name: random}]}]}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: job}
    spec:
      selector: {matchLabels: {app: job}}
      template:
        metadata: {labels: {app: job}}
        spec: {containers: [{name: job, image: "job:1.0.0", envFrom: [secretRef: {name: random}]}]}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      selector: {matchLabels: {app: web}}
      template:
        metadata: {labels: {app: web}, annotations: {revision: "{{ .Release.Revision }}"}}
        spec: {containers: [{name: web, image: "web:1.0.0", envFrom: [configMapRef: {name: settings}]}]}
    ---
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: db}
    spec:
      updateStrategy: {type: OnDelete}
      selector: {matchLabels: {app: db}}
      template:
        metadata: {labels: {app: db}, annotations: {revision: "{{ .Release.Revision }}"}}
        spec: {containers: [{name: db, image: "db:1.0.0", envFrom: [configMapRef: {name: settings}]}]}
new:
  templates/all.yaml:
    "api:1.0.0": "api:1.0.1"
    "color: red": "color: blue"
level: patch
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  patch  StatefulSet/db: ConfigMap/settings changes, but the pods read it only at startup and are not restarted
  patch  Deployment/api: runs a new image, a patch bump
         api:1.0.0 -> api:1.0.1
         its pods are replaced in a rolling update
  patch  ConfigMap/settings: changes in place
         data.color: "red" -> "blue"
  Every upgrade of this chart does this, even to the same version:
  info   Deployment/job: Secret/random changes, but the pods read it only at startup and are not restarted
  info   StatefulSet/db: its pods keep running until someone deletes them (OnDelete)
         spec.template.metadata.annotations.revision
  info   Deployment/web: its pods are replaced in a rolling update
         spec.template.metadata.annotations.revision
  info   Secret/random data.password: is replaced
  verdict: patch (3 patch)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
