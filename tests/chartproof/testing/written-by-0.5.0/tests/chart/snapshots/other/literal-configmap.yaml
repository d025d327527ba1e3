apiVersion: v1
kind: ConfigMap
metadata:
  name: literal
data:
  conf: |-
    port=8080
    debug=false
