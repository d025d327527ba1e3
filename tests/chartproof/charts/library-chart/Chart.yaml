apiVersion: v2
name: library-chart
version: 0.1.0
dependencies:
  - name: library
    version: 1.0.0
