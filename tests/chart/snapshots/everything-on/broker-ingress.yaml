apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: orders-broker
  annotations:
    example.com/owner: orders
    example.com/whitelist: 10.0.0.0/8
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
  ingressClassName: nginx
  rules:
    - host: rabbitmq.example.com
      http:
        paths:
          - backend:
              service:
                name: orders-broker
                port:
                  name: management
            path: /
            pathType: Prefix
    - host: api.example.com
      http:
        paths:
          - backend:
              service:
                name: orders-broker
                port:
                  name: management
            path: /api
            pathType: ImplementationSpecific
  tls:
    - hosts:
        - rabbitmq.example.com
      secretName: rabbitmq-certificate
