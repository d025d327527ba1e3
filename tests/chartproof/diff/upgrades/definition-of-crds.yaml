# Helm doesn't upgrade crds/. Removing a CRD's version or field breaks existing objects.
version: 2.0.0
old:
  crds/shop.yaml: |
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      name: shops.example.org
    spec:
      group: example.org
      scope: Namespaced
      names: {kind: Shop, plural: shops}
      versions:
        - name: v1alpha1
          served: true
          storage: false
          schema: {openAPIV3Schema: {type: object}}
        - name: v1
          served: true
          storage: true
          schema:
            openAPIV3Schema:
              type: object
              properties:
                size: {type: integer}
new:
  crds/shop.yaml:
    "name: v1alpha1\n      served: true": "name: v1alpha1\n      served: false"
    "{type: integer}": "{type: integer, minimum: 1}"
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  CustomResourceDefinition/shops.example.org spec.versions: no longer serves v1alpha1: objects that use it are rejected
  major  CustomResourceDefinition/shops.example.org versions[v1].size: minimum is 1 instead of none, which is stricter
  minor  CustomResourceDefinition/shops.example.org: changes. Helm never upgrades crds/, so apply it yourself
  verdict: major (2 major, 1 minor)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
