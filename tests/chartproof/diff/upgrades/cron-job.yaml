# A CronJob's change applies from its next run.
old:
  templates/all.yaml: |
    apiVersion: batch/v1
    kind: CronJob
    metadata:
      name: report
    spec:
      schedule: "@daily"
      jobTemplate:
        spec:
          template:
            spec:
              restartPolicy: Never
              containers:
                - {name: report, image: "report:1.0.0"}
new:
  templates/all.yaml:
    'schedule: "@daily"': 'schedule: "@hourly"'
    '- {name: report, image: "report:1.0.0"}': '- {name: report, image: "report:1.0.1"}'
level: patch
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  patch  CronJob/report: runs a new image, a patch bump
         report:1.0.0 -> report:1.0.1
         its next run uses the new template
  patch  CronJob/report: changes in place
         spec.schedule: "@daily" -> "@hourly"
  verdict: patch (2 patch)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
