# Renaming a chart renames its objects.
old:
  Chart.yaml: |
    apiVersion: v2
    name: shop
    version: 1.0.0
  templates/all.yaml: |
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: {{ .Chart.Name }}-settings
    data:
      color: {{ .Values.color | default "none" | quote }}
new:
  Chart.yaml: |
    apiVersion: v2
    name: store
    version: 2.0.0
    deprecated: true
level: major
says: |
  shop 1.0.0 -> store 2.0.0, 1 case: defaults
  major  Chart.yaml name: is store instead of shop: object names change with it
  minor  Chart.yaml deprecated: is set
  minor  ConfigMap/shop-settings: is renamed ConfigMap/store-settings: references to it break
  verdict: major (1 major, 2 minor)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
