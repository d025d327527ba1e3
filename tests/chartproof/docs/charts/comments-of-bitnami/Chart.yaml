apiVersion: v2
name: comments-of-bitnami
version: 0.1.0
