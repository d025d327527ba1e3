apiVersion: v1
kind: ConfigMap
metadata:
  name: orders-runbook
  namespace: default
data:
  brokers: '5'
