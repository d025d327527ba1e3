# One subchart is updated to a stricter schema, one is added, and one is removed.
old:
  Chart.yaml: |
    apiVersion: v2
    name: shop
    version: 1.0.0
    appVersion: 2.0.0
    dependencies:
      - {name: paint, version: 1.x.x}
      - {name: brush, version: 1.0.0}
  charts/paint/Chart.yaml: |
    apiVersion: v2
    name: paint
    version: 1.4.0
  charts/paint/values.schema.json: |
    {"properties": {"shade": {"type": "string"}}}
  charts/paint/values.yaml: |
    shade: dark
  charts/brush/Chart.yaml: |
    apiVersion: v2
    name: brush
    version: 1.0.0
  charts/brush/values.yaml: |
    shade: dark
  templates/all.yaml: config-map
new:
  Chart.yaml: |
    apiVersion: v2
    name: shop
    version: 2.0.0
    appVersion: 2.1.0
    dependencies:
      - {name: paint, version: 2.x.x}
      - {name: glue, version: 1.0.0}
  charts/paint/Chart.yaml: |
    apiVersion: v2
    name: paint
    version: 2.0.0
  charts/paint/values.schema.json: |
    {"properties": {"shade": {"enum": ["dark", "light"]}}}
  charts/paint/values.yaml: |
    shade: dark
  charts/glue/Chart.yaml: |
    apiVersion: v2
    name: glue
    version: 1.0.0
  charts/glue/values.yaml: |
    shade: dark
without: [charts/brush/Chart.yaml, charts/brush/values.yaml]
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  Chart.yaml dependencies: paint is 2.0.0 instead of 1.4.0
  major  Chart.yaml dependencies: brush 1.0.0 is removed
  major  values paint.shade: enum is dark or light instead of any, which is stricter
  minor  Chart.yaml appVersion: changes
         appVersion: "2.0.0" -> "2.1.0"
  minor  Chart.yaml dependencies: glue 1.0.0 is new
  minor  values: one is new
         glue: nothing -> {"shade": "dark"}
  minor  values paint.shade: type is any instead of string, which is less strict
  patch  values brush: is removed, and was unused
         brush: {"shade": "dark"} -> nothing
  verdict: major (3 major, 4 minor, 1 patch)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
