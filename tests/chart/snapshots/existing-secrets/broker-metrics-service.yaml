apiVersion: v1
kind: Service
metadata:
  name: release-name-rabbitmq-workers-broker-metrics
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  ports:
    - name: metrics
      appProtocol: http
      port: 15692
      targetPort: metrics
    - name: metrics-tls
      appProtocol: https
      port: 15691
      targetPort: metrics-tls
  selector:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/name: rabbitmq-workers
  type: ClusterIP
