# Helm neither adds nor removes CRDs in an upgrade.
version: 1.1.0
old:
  crds/a.yaml: |
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: olds.example.org}
    spec:
      group: example.org
      scope: Namespaced
      names: {kind: old, plural: olds}
      versions: []
  templates/all.yaml: config-map
new:
  crds/a.yaml:
    "metadata: {name: olds.example.org}": "metadata: {name: news.example.org}"
    "names: {kind: old, plural: olds}": "names: {kind: new, plural: news}"
level: minor
says: |
  shop 1.0.0 -> 1.1.0, 1 case: defaults
  minor  CustomResourceDefinition/news.example.org: is new in crds/. Helm never upgrades crds/, so apply it yourself
  minor  CustomResourceDefinition/olds.example.org: is removed from crds/ but stays in the cluster
  verdict: minor (2 minor)
  version 1.1.0 is high enough: the changes need 1.0.1 or newer
