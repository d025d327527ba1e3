apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: {{ .Release.Name }}
spec:
  listeners:
    - {name: http, port: 80, protocol: HTTP}
    - {name: https, port: 443, protocol: HTTPS}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: web
spec:
  parentRefs:
    - name: {{ .Release.Name }}
      sectionName: https
      port: 443
    - name: {{ .Release.Name }}
    - name: elsewhere
      namespace: gateways
      sectionName: any
    - kind: Service
      group: ""
      name: web
      port: 8080
