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
  configMapTargetRef:
    - name: release-name-rabbitmq-workers-scaler
      key: tls
      parameter: tls
  secretTargetRef:
    - name: rabbitmq-management
      key: username
      parameter: username
    - name: rabbitmq-management
      key: password
      parameter: password
    - name: rabbitmq-management
      key: management_url
      parameter: host
    - name: rabbitmq
      key: ca.crt
      parameter: ca
