apiVersion: v1
kind: ConfigMap
metadata:
  name: release-name-rabbitmq-workers-preflight
  annotations:
    argocd.argoproj.io/hook-delete-policy: HookFailed
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '-3'
  labels:
    app.kubernetes.io/component: preflight
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
data:
  10-chart.conf: '<masked>'
  15-tls.conf: '<masked>'
  20-cluster.conf: '<masked>'
  30-memory.conf: '<masked>'
  enabled_plugins: '<masked>'
  preflight.sh: '<masked>'
