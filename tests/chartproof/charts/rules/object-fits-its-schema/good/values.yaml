sidecar: false
