apiVersion: v2
name: comments-of-helm-docs
version: 0.1.0
