apiVersion: v2
name: subcharts-by-condition
version: 0.1.0
dependencies:
  - name: cache
    version: 1.0.0
    condition: cache.enabled
  - name: cache
    alias: secondCache
    version: 1.0.0
    condition: secondCache.enabled
