apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}-edge
spec:
  tls:
    - hosts: [{{ .Values.domain }}]
      secretName: {{ .Release.Name }}-edge-tls
  rules:
    - host: {{ .Values.domain }}
      http:
        paths:
          {{- range $path, $component := dict "/" "front" "/api" "api" }}
          - path: {{ $path }}
            pathType: Prefix
            backend:
              service:
                name: {{ $.Release.Name }}-{{ $component }}
                port: {name: http}
          {{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-edge-tls
type: kubernetes.io/tls
stringData:
  tls.crt: certificate
  tls.key: key
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata:
  name: {{ .Release.Name }}-edge
spec:
  rules:
    - backendRefs:
        - name: {{ .Release.Name }}-api
          port: 8000
          weight: 100
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-database
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/component: database
  ingress:
    - from:
        - podSelector: {}
