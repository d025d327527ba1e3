apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: release-name-rabbitmq-workers-network-workers
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  egress:
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
        - port: 5353
          protocol: UDP
        - port: 5353
    - ports:
        - port: 5672
        - port: 5671
      to:
        - podSelector:
            matchExpressions:
              - key: app.kubernetes.io/component
                operator: In
                values:
                  - broker
            matchLabels:
              app.kubernetes.io/instance: release-name
              app.kubernetes.io/name: rabbitmq-workers
    - ports:
        - port: 443
  podSelector:
    matchExpressions:
      - key: app.kubernetes.io/component
        operator: NotIn
        values:
          - broker
          - await
          - doctor
          - guard
          - reconciler
    matchLabels:
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: rabbitmq-workers
  policyTypes:
    - Ingress
    - Egress
