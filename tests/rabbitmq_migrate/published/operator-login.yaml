apiVersion: rabbitmq.com/v1beta1
kind: RabbitmqCluster
metadata: {name: orchard, namespace: orchard}
spec:
  replicas: 1
  resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {cpu: 500m, memory: 512Mi}}
  persistence: {storageClassName: disks, storage: 1Gi}
  service: {type: NodePort}
  rabbitmq:
    additionalPlugins: [rabbitmq_prometheus]
    additionalConfig: |
      channel_max = 1700
      default_pass = hush-password
      default_user = orchard
      default_user_tags.administrator = true
      log.console.level = info
      prometheus.tcp.port = 15692
