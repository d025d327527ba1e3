apiVersion: v1
kind: Service
metadata:
  name: '<masked>'
  annotations:
    argocd.argoproj.io/hook: Skip
    helm.sh/hook: post-install,post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '-1'
  labels:
    app.kubernetes.io/component: await
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  clusterIP: None
  ports:
    - name: epmd
      port: 4369
      targetPort: epmd
  selector:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/name: rabbitmq-workers
    rabbitmq-workers/revision: '<masked>'
