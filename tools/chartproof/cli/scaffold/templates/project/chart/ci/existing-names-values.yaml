# Explicit names instead of generated ones.
fullnameOverride: shop
image:
  tag: "1.2.3"
serviceAccount:
  create: false
  name: shop
