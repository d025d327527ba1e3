apiVersion: v2
name: pods-made-at-run-time
version: 0.1.0
