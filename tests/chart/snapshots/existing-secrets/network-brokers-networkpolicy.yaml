apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: release-name-rabbitmq-workers-network-brokers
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
        - port: 4369
          protocol: TCP
        - port: 25672
          protocol: TCP
        - endPort: 6500
          port: 6000
          protocol: TCP
        - endPort: 35682
          port: 35672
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
              app.kubernetes.io/name: rabbitmq-workers
  ingress:
    - from:
        - podSelector:
            matchExpressions:
              - key: app.kubernetes.io/component
                operator: In
                values:
                  - broker
            matchLabels:
              app.kubernetes.io/instance: release-name
              app.kubernetes.io/name: rabbitmq-workers
      ports:
        - port: 4369
          protocol: TCP
        - port: 25672
          protocol: TCP
        - endPort: 6500
          port: 6000
          protocol: TCP
        - endPort: 35682
          port: 35672
          protocol: TCP
  podSelector:
    matchExpressions:
      - key: app.kubernetes.io/component
        operator: In
        values:
          - broker
    matchLabels:
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: rabbitmq-workers
  policyTypes:
    - Ingress
    - Egress
