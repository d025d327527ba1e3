suite: edge
templates: [edge.yaml]
release: {name: demo, namespace: shop}
tests:
  - it: has no ingress unless asked for
    asserts:
      - hasDocuments: {count: 0}
  - it: leads a host to the service
    values: [../ci/public-values.yaml]
    asserts:
      - matchSnapshot: {}
  - it: needs a host
    set: {ingress.enabled: true}
    asserts:
      - failedTemplate: {errorMessage: ingress.host is needed}
  - it: is monitored where Prometheus is
    set: {monitor.enabled: true}
    capabilities: {apiVersions: [monitoring.coreos.com/v1]}
    asserts:
      - isKind: {of: ServiceMonitor}
