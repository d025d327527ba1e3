{{- include "rabbitmq-workers.facts" . -}}
{{- $tls := .Values.broker.tls -}}
{{- if and .Values.broker.enabled $tls.enabled (eq $tls.source "certManager") -}}
{{- range include "rabbitmq-workers.broker.certificates" . | fromYamlArray }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "broker" "suffix" .suffix) | nindent 2 }}
spec:
  secretName: {{ $.facts.broker }}-{{ .suffix }}
  dnsNames:
    {{- toYaml .dnsNames | nindent 4 }}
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
  duration: {{ $tls.certManager.duration }}
  renewBefore: {{ $tls.certManager.renewBefore }}
  issuerRef:
    {{- toYaml $tls.certManager.issuerRef | nindent 4 }}
{{- end }}
{{- end }}
