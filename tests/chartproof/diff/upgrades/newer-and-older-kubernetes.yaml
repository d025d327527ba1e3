# A shifted kubeVersion range drops some Kubernetes versions and adds others.
old:
  Chart.yaml: |
    apiVersion: v2
    name: shop
    version: 1.0.0
    kubeVersion: ">=1.24.0-0 <1.40.0-0"
  templates/all.yaml: config-map
new:
  Chart.yaml:
    "version: 1.0.0": "version: 2.0.0"
    'kubeVersion: ">=1.24.0-0 <1.40.0-0"': 'kubeVersion: ">=1.25.0-0"'
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  Chart.yaml kubeVersion: no longer allows Kubernetes 1.24: >=1.25.0-0 instead of >=1.24.0-0 <1.40.0-0
  minor  Chart.yaml kubeVersion: allows Kubernetes 1.40 and newer too: >=1.25.0-0 instead of >=1.24.0-0 <1.40.0-0
  verdict: major (1 major, 1 minor)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
