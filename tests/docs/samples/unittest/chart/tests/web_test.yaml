suite: web
templates: [web.yaml]
release: {name: demo, namespace: shop}
tests:
  - it: runs one pod
    documentSelector: {path: kind, value: Deployment}
    asserts:
      - equal: {path: spec.replicas, value: 1}
      - equal: {path: "spec.template.spec.containers[0].image", value: "shop/web:2.1"}
  - it: runs as many pods as asked for
    set: {replicas: 3}
    documentSelector: {path: kind, value: Deployment}
    asserts:
      - equal: {path: spec.replicas, value: 3}
  - it: refuses too many pods
    set: {replicas: 10}
    asserts:
      - failedTemplate: {errorMessage: "replicas: at most 9"}
  - it: keeps the session key on an upgrade
    release: {upgrade: true}
    kubernetesProvider:
      scheme:
        v1/Secret: {gvr: {version: v1, resource: secrets}, namespaced: true}
      objects:
        - apiVersion: v1
          kind: Secret
          metadata: {name: demo-web, namespace: shop}
          data: {session-key: b2xk}
    documentSelector: {path: kind, value: Secret}
    asserts:
      - equal: {path: data.session-key, value: b2xk}
