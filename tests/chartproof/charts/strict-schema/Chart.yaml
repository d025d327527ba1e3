apiVersion: v2
name: strict-schema
version: 0.1.0
