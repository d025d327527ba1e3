apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  name: release-name-rabbitmq-workers-scaler
  labels:
    app.kubernetes.io/component: scaler
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  secretTargetRef:
    - name: broker-credentials
      key: keda-username
      parameter: username
    - name: broker-credentials
      key: keda-password
      parameter: password
