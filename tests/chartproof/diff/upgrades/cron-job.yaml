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
  patch  CronJob/report: report runs report:1.0.1 instead of report:1.0.0: a patch bump
  patch  CronJob/report: changes in place
         spec.schedule: "@daily" -> "@hourly"
  patch  CronJob/report: its next run uses the new template
         spec.jobTemplate.spec.template.spec.containers[report].image: "report:1.0.0" -> "report:1.0.1"
  verdict: patch (3 patch)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
