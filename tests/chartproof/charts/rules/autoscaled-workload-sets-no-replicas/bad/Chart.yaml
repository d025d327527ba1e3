apiVersion: v2
name: bad
version: 0.1.0
