apiVersion: v2
name: values-seen
version: 0.1.0
