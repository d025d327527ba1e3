apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orders-network-tools
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: network
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
  namespace: default
spec:
  egress:
    - ports:
        - port: 4369
          protocol: TCP
        - port: 25672
          protocol: TCP
      to:
        - podSelector:
            matchExpressions:
              - key: app.kubernetes.io/component
                operator: In
                values:
                  - broker
            matchLabels:
              app.kubernetes.io/instance: release-name
              app.kubernetes.io/name: messaging
  podSelector:
    matchExpressions:
      - key: app.kubernetes.io/component
        operator: In
        values:
          - reconciler
          - upgrade-guard
          - await
    matchLabels:
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: messaging
  policyTypes:
    - Egress
