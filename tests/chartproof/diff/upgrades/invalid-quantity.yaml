# The API server refuses MiB, so the upgrade fails.
old:
  templates/quota.yaml: |
    {apiVersion: v1, kind: ResourceQuota, metadata: {name: shop}, spec: {hard: {memory: 128Mi}}}
new:
  templates/quota.yaml: |
    {apiVersion: v1, kind: ResourceQuota, metadata: {name: shop}, spec: {hard: {memory: 128MiB}}}
version: 2.0.0
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  ResourceQuota/shop spec.hard.memory: Kubernetes rejects it, so the upgrade fails: memory is '128MiB'; expected a quantity such as 500m, 2 or 128Mi
  patch  ResourceQuota/shop: changes in place
         spec.hard.memory: "128Mi" -> "128MiB"
  verdict: major (1 major, 1 patch)
  the upgrade fails in defaults
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
