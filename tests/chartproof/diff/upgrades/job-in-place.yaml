# How often a Job tries, and how long it is kept, changes in place, whether it deletes itself or not.
old:
  templates/all.yaml: |
    apiVersion: batch/v1
    kind: Job
    metadata:
      name: fleeting
    spec:
      backoffLimit: 1
      ttlSecondsAfterFinished: 60
      template:
        spec:
          restartPolicy: Never
          containers:
            - {name: migrate, image: "migrate:1.0.0"}
new:
  templates/all.yaml:
    "backoffLimit: 1": "backoffLimit: 2"
    "ttlSecondsAfterFinished: 60": "ttlSecondsAfterFinished: 90"
level: patch
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  patch  Job/fleeting: changes in place
         spec.backoffLimit: 1 -> 2
         spec.ttlSecondsAfterFinished: 60 -> 90
  verdict: patch (1 patch)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
