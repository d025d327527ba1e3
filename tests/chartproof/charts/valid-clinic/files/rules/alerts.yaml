groups:
  - name: clinic
    rules:
      - alert: QueueGrows
        expr: queue_length > 1000
        annotations: {runbook: "https://runbooks.example.org/queue"}
