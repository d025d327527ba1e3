apiVersion: v2
name: queue
version: 2.0.0
