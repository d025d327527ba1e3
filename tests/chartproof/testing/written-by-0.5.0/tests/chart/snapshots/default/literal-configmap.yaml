apiVersion: v1
kind: ConfigMap
metadata:
  name: literal
data:
  conf: |-
    port=80
    debug=false
