apiVersion: v2
name: empty-files
version: 0.1.0
