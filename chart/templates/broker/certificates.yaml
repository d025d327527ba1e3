{{- include "rabbitmq-workers.facts" . -}}
{{- with .Values.broker -}}
{{- if and .enabled .tls.enabled (eq .tls.source "certManager") -}}
{{- $server := dict "suffix" "tls" "secret" $.facts.tls.server "names" $.facts.tls.dnsNames "addresses" $.facts.tls.addresses -}}
{{- $client := dict "suffix" "client-tls" "secret" $.facts.tls.client "names" (list $.facts.fullname) -}}
{{- $certificates := list $server }}
{{- if .tls.verifyClients }}{{ $certificates = append $certificates $client }}{{ end }}
{{- range $certificates }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "broker" "suffix" .suffix) | nindent 2 }}
spec:
  secretName: {{ .secret }}
  dnsNames:
    {{- toYaml .names | nindent 4 }}
  {{- with .addresses }}
  ipAddresses:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  usages:
    - digital signature
    - key encipherment
    # Brokers are clients of each other.
    - server auth
    - client auth
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Always
  {{- with $.Values.broker.tls.certManager }}
  duration: {{ .duration }}
  renewBefore: {{ .renewBefore }}
  issuerRef:
    {{- toYaml .issuerRef | nindent 4 }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
