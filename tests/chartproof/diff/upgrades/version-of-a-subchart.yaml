# A subchart's version counts like the chart's own. An image that follows it is still a real change.
old:
  Chart.yaml: |
    apiVersion: v2
    name: shop
    version: 1.0.0
    dependencies: [{name: paint, version: 1.4.0, alias: color}]
  charts/paint/Chart.yaml: |
    apiVersion: v2
    name: paint
    version: 1.4.0
  charts/paint/templates/all.yaml: |
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: {{ .Chart.Name }}
      annotations: {checksum: {{ .Chart.Version | sha256sum }}}
    spec:
      selector:
        matchLabels: {app: web}
      template:
        metadata:
          labels: {app: web}
        spec:
          containers: [{name: web, image: "paint:{{ .Chart.Version }}"}]
new:
  Chart.yaml: {1.0.0: 1.0.1, 1.4.0: 1.4.1}
  charts/paint/Chart.yaml: {1.4.0: 1.4.1}
level: patch
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  patch  Chart.yaml dependencies: paint is 1.4.1 instead of 1.4.0
  patch  Deployment/color: runs a new image, a patch bump
         paint:1.4.0 -> paint:1.4.1
         its pods are replaced in a rolling update
  patch  Deployment/color: 1 field changes because of the new chart version
  verdict: patch (3 patch)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
