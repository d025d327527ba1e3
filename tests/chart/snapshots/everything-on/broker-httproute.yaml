apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: orders-broker
  annotations:
    example.com/owner: orders
    example.com/route: management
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
  hostnames:
    - rabbitmq.example.com
  parentRefs:
    - name: public
      namespace: gateway
      sectionName: https
  rules:
    - backendRefs:
        - name: orders-broker
          port: 15672
