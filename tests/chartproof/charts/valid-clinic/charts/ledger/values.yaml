enabled: true
volume: 1Gi
