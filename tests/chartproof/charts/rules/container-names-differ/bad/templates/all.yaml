apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      initContainers:
        - name: wait
          image: wait
        - name: web
          image: migrate
        - name: proxy
          image: proxy
          restartPolicy: Always
      containers:
        - name: proxy
          image: proxy
        - name: web
          image: web
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: nightly
spec:
  schedule: "0 3 * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          initContainers:
            - {name: clean, image: clean}
          containers:
            - {name: clean, image: clean}
