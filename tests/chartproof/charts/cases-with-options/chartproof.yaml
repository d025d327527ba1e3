cases:
  plain:
    release: shop
    namespace: prod
    kubeVersion: "1.30"
    apiVersions: [example.com/v1]
  upgrade:
    values: {kept: inline}
    upgrade: true
