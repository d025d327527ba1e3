apiVersion: v1
kind: Service
metadata:
  name: orders-broker-metrics
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
  namespace: default
spec:
  ports:
    - name: metrics
      appProtocol: http
      port: 15692
      targetPort: metrics
  selector:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/name: messaging
  type: ClusterIP
