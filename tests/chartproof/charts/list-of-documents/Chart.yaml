apiVersion: v2
name: list-of-documents
version: 0.1.0
