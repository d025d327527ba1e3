apiVersion: v2
name: lookup
version: 0.1.0
