apiVersion: v2
name: good
version: 0.1.0
dependencies:
  - name: store
    version: 1.x.x
    alias: database
    condition: database.enabled
  - name: queue
    version: ~1.4.0
