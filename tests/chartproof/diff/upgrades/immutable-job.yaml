# A Job's template is immutable, unless the Job deletes itself.
version: 2.0.0
old:
  templates/all.yaml: |
    apiVersion: batch/v1
    kind: Job
    metadata:
      name: migrate
    spec:
      template:
        spec:
          restartPolicy: Never
          containers:
            - {name: migrate, image: "migrate:1.0.0"}
    ---
    apiVersion: batch/v1
    kind: Job
    metadata:
      name: fleeting
    spec:
      ttlSecondsAfterFinished: 60
      template:
        spec:
          restartPolicy: Never
          containers:
            - {name: migrate, image: "migrate:1.0.0"}
new:
  templates/all.yaml:
    '- {name: migrate, image: "migrate:1.0.0"}': '- {name: migrate, image: "migrate:1.0.1"}'
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  Job/migrate spec.template.spec.containers[migrate].image: is immutable, so the upgrade fails
         spec.template.spec.containers[migrate].image: "migrate:1.0.0" -> "migrate:1.0.1"
  patch  Job/fleeting: runs again if it has deleted itself by then; otherwise the upgrade fails
         spec.template.spec.containers[migrate].image: "migrate:1.0.0" -> "migrate:1.0.1"
  verdict: major (1 major, 1 patch)
  the upgrade fails in defaults
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
