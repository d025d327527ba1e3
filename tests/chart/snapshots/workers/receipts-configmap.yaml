apiVersion: v1
kind: ConfigMap
metadata:
  name: release-name-rabbitmq-workers-receipts
  labels:
    app.kubernetes.io/component: receipts
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
data:
  MQ_APP_ID: release-name
  MQ_AUDIT: 'false'
  MQ_CONNECT_TIMEOUT: '10'
  MQ_HEALTH_PORT: '8080'
  MQ_HEARTBEAT: '10'
  MQ_LOG_FORMAT: json
  MQ_LOG_LEVEL: info
  MQ_MAX_BODY: '16777216'
  MQ_MAX_UNCONFIRMED: '500'
  MQ_RATE: '1'
  MQ_REFUSAL_GRACE: '180'
  MQ_SECRETS_DIR: /run/secrets/rabbitmq
  MQ_SHUTDOWN_TIMEOUT: '25'
  MQ_TRACE: 'false'
