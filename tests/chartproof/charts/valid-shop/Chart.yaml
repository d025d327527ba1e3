apiVersion: v2
name: shop
version: 2.3.0
appVersion: "8.1"
dependencies:
  - name: mail
    version: 0.4.0
    repository: ""
