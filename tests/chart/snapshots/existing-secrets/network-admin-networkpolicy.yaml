apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: release-name-rabbitmq-workers-network-admin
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
        - port: 8080
      to:
        - podSelector:
            matchExpressions:
              - key: app.kubernetes.io/component
                operator: In
                values:
                  - await
                  - doctor
                  - guard
                  - reconciler
            matchLabels:
              app.kubernetes.io/instance: release-name
              app.kubernetes.io/name: rabbitmq-workers
    - ports:
        - port: 15672
        - port: 15671
        - port: 4369
        - port: 25672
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
                  - await
                  - doctor
                  - guard
                  - reconciler
            matchLabels:
              app.kubernetes.io/instance: release-name
              app.kubernetes.io/name: rabbitmq-workers
      ports:
        - port: 8080
  podSelector:
    matchExpressions:
      - key: app.kubernetes.io/component
        operator: In
        values:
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
