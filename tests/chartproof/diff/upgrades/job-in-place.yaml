# A Job's retry limit and time to live can change in place, whether or not it deletes itself.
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
