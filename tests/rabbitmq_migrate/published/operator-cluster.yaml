apiVersion: rabbitmq.com/v1beta1
kind: RabbitmqCluster
metadata: {name: harbor}
spec:
  replicas: 3
  resources: {requests: {cpu: 100m, memory: 500Mi}, limits: {cpu: 4, memory: 10Gi}}
  persistence: {storageClassName: disks, storage: 1Gi}
  rabbitmq:
    additionalConfig: |
      cluster_partition_handling = pause_minority
      collect_statistics_interval = 10000
      disk_free_limit.relative = 1.0
      vm_memory_high_watermark_paging_ratio = 0.99
