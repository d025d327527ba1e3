apiVersion: v1
kind: ConfigMap
metadata:
  name: release-name-plugins
  namespace: default
data:
  large: '1'
  small: '1'
