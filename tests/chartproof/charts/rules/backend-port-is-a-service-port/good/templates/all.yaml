apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-web
spec:
  ports:
    - name: http
      port: 80
    - name: webhook
      port: 443
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-outside
spec:
  type: ExternalName
  externalName: example.com
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}-web
spec:
  defaultBackend:
    service:
      name: {{ .Release.Name }}-outside
      port:
        number: 8080
  rules:
    - http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ .Release.Name }}-web
                port:
                  name: http
          - path: /bucket
            pathType: Prefix
            backend:
              resource:
                kind: Bucket
                name: bucket
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ .Release.Name }}-web
spec:
  rules:
    - backendRefs:
        - name: {{ .Release.Name }}-web
          port: 80
        - name: {{ .Release.Name }}-web
        - kind: Backend
          name: not-a-service
          port: 81
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata:
  name: v1.{{ .Release.Name }}
spec:
  service:
    name: {{ .Release.Name }}-web
    namespace: {{ .Release.Namespace }}
