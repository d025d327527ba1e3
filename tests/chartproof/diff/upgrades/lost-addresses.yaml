# A Service becomes internal, and a host is removed.
version: 2.0.0
old:
  templates/all.yaml: |
    apiVersion: v1
    kind: Service
    metadata:
      name: web
    spec:
      type: LoadBalancer
      selector: {app: web}
      ports:
        - {name: http, port: 80, targetPort: http}
    ---
    apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: web
    spec:
      rules:
        - host: shop.example.org
        - host: old.example.org
new:
  templates/all.yaml:
    "type: LoadBalancer": "type: NodePort"
    "- host: old.example.org": "- host: new.example.org"
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  Ingress/web spec: no longer routes old.example.org
  major  Service/web spec.type: is NodePort instead of LoadBalancer: existing clients may lose access
  patch  Ingress/web: changes in place
         spec.rules[1].host: "old.example.org" -> "new.example.org"
  patch  Service/web: changes in place
         spec.type: "LoadBalancer" -> "NodePort"
  verdict: major (2 major, 2 patch)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
