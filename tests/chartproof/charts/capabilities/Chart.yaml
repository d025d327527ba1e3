apiVersion: v2
name: capabilities
version: 0.1.0
kubeVersion: ">=1.25.0-0"
