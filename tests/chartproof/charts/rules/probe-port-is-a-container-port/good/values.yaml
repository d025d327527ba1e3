readinessProbe:
  httpGet:
    port: 10254
