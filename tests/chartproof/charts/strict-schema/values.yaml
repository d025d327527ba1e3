broker:
  replicas: 1
  kind: quorum
  plugins: []
