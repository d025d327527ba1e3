apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: {{ .Release.Name }}
spec:
  gatewayClassName: cluster
  listeners:
    - name: https
      port: 443
      protocol: HTTPS
      tls:
        certificateRefs:
          - name: {{ .Release.Name }}-edge
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ .Release.Name }}-edge
data:
  {{- $pair := genSelfSignedCertWithKey .Values.global.domain nil (list .Values.global.domain) 30 (genPrivateKey "ecdsa") }}
  tls.crt: {{ $pair.Cert | b64enc }}
  tls.key: {{ $pair.Key | b64enc }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ .Release.Name }}
spec:
  parentRefs:
    - name: {{ .Release.Name }}
      sectionName: https
  hostnames: [{{ .Values.global.domain | quote }}]
  rules:
    {{- range $name, $_ := .Values.services }}
    - matches: [{path: {type: PathPrefix, value: /{{ $name }}}}]
      filters:
        - type: RequestMirror
          requestMirror:
            backendRef: {name: {{ $.Release.Name }}-gateway, port: 9091}
      backendRefs:
        - {name: {{ $.Release.Name }}-{{ $name }}, port: 80}
    {{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-queue
spec:
  podSelector:
    matchLabels: {clinic/part: queue}
  ingress:
    - from:
        - podSelector:
            matchExpressions:
              - {key: clinic/part, operator: In, values: [doctors, patients]}
        - podSelector:
            matchLabels: {ledger: visits}
      ports:
        - {port: amqp}
        - {port: 15672}
