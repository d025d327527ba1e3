# A chart that asks for a newer Kubernetes.
old:
  Chart.yaml: |
    apiVersion: v2
    name: shop
    version: 1.0.0
    kubeVersion: ">=1.25.0-0"
  templates/all.yaml: config-map
new:
  Chart.yaml:
    "version: 1.0.0": "version: 1.1.0"
    'kubeVersion: ">=1.25.0-0"': 'kubeVersion: ">=1.28.0-0"'
level: major
says: |
  shop 1.0.0 -> 1.1.0, 1 case: defaults
  major  Chart.yaml kubeVersion: no longer allows Kubernetes 1.25 to 1.27: >=1.28.0-0 instead of >=1.25.0-0
  verdict: major (1 major)
  version 1.1.0 is too low: the changes need 2.0.0 or newer
