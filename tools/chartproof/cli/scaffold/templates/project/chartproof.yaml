# Settings for every chart under this folder. It also marks where tests/ is.
snapshots:
  pinVersion: true # a new chart version changes no snapshot
