# For a laptop or test cluster: one small broker, with downtime during restarts.
broker:
  resources:
    requests:
      cpu: 100m
    limits:
      memory: 512Mi
  persistence:
    size: 1Gi
  # A single broker has no peer to hand over to, so there is nothing to wait for.
  terminationGracePeriodSeconds: 20
