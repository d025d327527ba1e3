# For production: three brokers with TLS, spread across nodes and zones. Survives one failure or
# drain. Needs three nodes with 2 GiB to spare each.
broker:
  replicas: 3
  tls:
    enabled: true
  podAntiAffinity:
    preset: hard
  topologySpreadConstraints:
    - topologyKey: topology.kubernetes.io/zone
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway
  resources:
    requests:
      cpu: "1"
    limits:
      memory: 2Gi
  persistence:
    size: 20Gi
workerDefaults:
  podDisruptionBudget:
    enabled: true
  topologySpreadConstraints:
    - topologyKey: kubernetes.io/hostname
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway
      # Otherwise a rollout also counts the pods that it replaces, and may leave a node empty.
      matchLabelKeys: [pod-template-hash]
# These replicas override `workerDefaults.replicas`, so set your own numbers under the same keys.
# An autoscaler ignores these replicas, so give an autoscaled worker `autoscaling.minReplicas: 2`.
producer:
  replicas: 2
consumer:
  replicas: 3
