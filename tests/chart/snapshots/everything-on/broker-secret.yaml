apiVersion: v1
kind: Secret
metadata:
  name: orders-broker
  annotations:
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
stringData:
  erlang-cookie: ORDERSCOOKIE
  password: 'quote " backslash \ hash # at @ slash / percent % plus + ümlaut'
  username: root@orders
  worker-password: 'quote '' dollar $HOME tick ` colon : star * and space'
  worker-username: worker@orders
type: Opaque
