# Helm refuses the new chart, because its kubeVersion excludes the Kubernetes version in use.
old:
  templates/all.yaml: config-map
new:
  Chart.yaml: |
    apiVersion: v2
    name: shop
    version: 2.0.0
    kubeVersion: "<1.30.0-0"
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  Chart.yaml: Helm rejects the new chart: Chart.yaml: kubeVersion '<1.30.0-0' does not allow Kubernetes v1.36.0: choose another with --kube-version
  major  Chart.yaml kubeVersion: no longer allows Kubernetes 1.30 and newer: <1.30.0-0 instead of >=0-0
  verdict: major (2 major)
  the upgrade fails in defaults
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
