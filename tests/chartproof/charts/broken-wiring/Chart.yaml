apiVersion: v2
name: broken-wiring
version: 1.0.0
