apiVersion: v1
kind: ConfigMap
metadata:
  name: stripped
data:
  first: |-
    a
    b
  last: |-
    c
    d
