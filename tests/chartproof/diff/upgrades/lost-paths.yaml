# A path is removed, but its host stays.
version: 2.0.0
old:
  templates/all.yaml: |
    apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: web
    spec:
      rules:
        - host: shop.example.org
          http:
            paths:
              - {path: /, pathType: Prefix, backend: {service: {name: web, port: {name: http}}}}
              - {path: /old, pathType: Prefix, backend: {service: {name: web, port: {name: http}}}}
    ---
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata:
      name: web
    spec:
      rules:
        - matches: [{path: {type: PathPrefix, value: /api/v1}}, {path: {type: PathPrefix, value: /api/v2}}]
          backendRefs: [{name: web, port: 80}]
new:
  templates/all.yaml:
    "path: /old": "path: /new"
    "{path: {type: PathPrefix, value: /api/v1}}, ": ""
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  HTTPRoute/web spec: no longer routes */api/v1
  major  Ingress/web spec: no longer routes shop.example.org/old
  patch  HTTPRoute/web: changes in place
         spec.rules[0].matches: -{"path": {"type": "PathPrefix", "value": "/api/v1"}}
  patch  Ingress/web: changes in place
         spec.rules[0].http.paths[1].path: "/old" -> "/new"
  verdict: major (2 major, 2 patch)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
