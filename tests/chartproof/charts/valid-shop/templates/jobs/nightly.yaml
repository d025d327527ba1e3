apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ .Release.Name }}-nightly
spec:
  schedule: "0 3 * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: OnFailure
          containers:
            - name: report
              image: report:1
              env:
                - name: DSN
                  valueFrom:
                    secretKeyRef:
                      name: {{ .Release.Name }}-database
                      key: dsn
                - name: FROM
                  value: {{ tpl "{{ .Values.mail.sender }}" . }}
              envFrom:
                - secretRef:
                    name: {{ .Release.Name }}-overrides
                    optional: true
