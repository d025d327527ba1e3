apiVersion: v1
kind: ConfigMap
metadata:
  name: release-name-rabbitmq-workers-worker-installer
  labels:
    app.kubernetes.io/component: worker-installer
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
binaryData:
  workers.tar.bz2: '<masked>'
data:
  install.py: '<masked>'
  requirements.txt: '<masked>'
