apiVersion: v1
kind: Service
metadata:
  name: orders-broker
  annotations:
    example.com/internal: 'true'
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
  externalTrafficPolicy: Local
  loadBalancerClass: example.com/internal
  loadBalancerSourceRanges:
    - 10.0.0.0/8
  ports:
    - name: amqp
      appProtocol: amqp
      nodePort: 30072
      port: 5672
      targetPort: amqp
    - name: management
      appProtocol: http
      port: 15672
      targetPort: management
    - name: mqtt
      port: 1883
      targetPort: mqtt
  selector:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/name: messaging
  type: LoadBalancer
