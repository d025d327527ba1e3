apiVersion: networking.k8s.io/v1
kind: Ingress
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
  rules:
    - host: rabbitmq.example.com
      http:
        paths:
          - backend:
              service:
                name: release-name-rabbitmq-workers-broker
                port:
                  name: management
            path: /
            pathType: Prefix
