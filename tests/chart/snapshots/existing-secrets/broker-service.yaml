apiVersion: v1
kind: Service
metadata:
  name: release-name-rabbitmq-workers-broker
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
  externalTrafficPolicy: Local
  ports:
    - name: amqp
      appProtocol: amqp
      port: 5672
      targetPort: amqp
    - name: management
      appProtocol: http
      port: 15672
      targetPort: management
    - name: amqps
      appProtocol: amqps
      port: 5671
      targetPort: amqps
    - name: management-tls
      appProtocol: https
      port: 15671
      targetPort: management-tls
  selector:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/name: rabbitmq-workers
  type: LoadBalancer
