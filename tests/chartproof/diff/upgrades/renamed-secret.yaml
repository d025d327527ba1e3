# A renamed Secret is recognized even if its data contains the name.
version: 2.0.0
old:
  templates/all.yaml: |
    apiVersion: v1
    kind: Secret
    metadata:
      name: shop-config
    stringData:
      one.conf: |
        own = shop-config
        color = red
      other.conf: |
        own = shop-config
        color = blue
new:
  templates/all.yaml:
    "name: shop-config": "name: store-config"
    own = shop-config: own = store-config
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  Secret/shop-config: is renamed Secret/store-config: references to it break
         data[one.conf]: "(hidden)" -> "(hidden, changed)"
         data[other.conf]: "(hidden)" -> "(hidden, changed)"
  verdict: major (1 major)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
