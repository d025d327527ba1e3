"""The `node` engine: real Kubernetes nodes in namespaces of this machine."""
