apiVersion: v2
name: store
version: 2.0.0
