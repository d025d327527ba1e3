apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orders-network-workers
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
        - port: 53
          protocol: UDP
        - port: 53
        - port: 5353
          protocol: UDP
        - port: 5353
      to:
        - namespaceSelector: {}
          podSelector:
            matchLabels:
              k8s-app: node-local-dns
    - ports:
        - port: 5672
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
    - ports:
        - port: 5432
          protocol: TCP
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
          podSelector:
            matchLabels:
              app.kubernetes.io/name: prometheus
      ports:
        - port: 8080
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
      app.kubernetes.io/name: messaging
  policyTypes:
    - Ingress
    - Egress
