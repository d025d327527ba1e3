{{- include "rabbitmq-workers.facts" . -}}
{{- with $ca := .facts.ca -}}
# Upgrades use the CA key to sign new certificates. No pod mounts it.
apiVersion: v1
kind: Secret
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "broker" "suffix" "ca") | nindent 2 }}
type: kubernetes.io/tls
stringData:
  tls.crt: {{ quote $ca.Cert }}
  tls.key: {{ quote $ca.Key }}

{{- /* Reuse a certificate while its names are unchanged. */}}
{{- range include "rabbitmq-workers.broker.certificates" $ | fromYamlArray }}
{{- $checksum := concat .dnsNames .addresses | toJson | sha256sum | trunc 16 }}
{{- $secret := lookup "v1" "Secret" $.Release.Namespace (printf "%s-%s" $.facts.broker .suffix) }}
{{- $live := $secret.data | default dict }}
{{- $hasSameNames := eq $checksum (dig "metadata" "annotations" "checksum/names" "" $secret) }}
{{- $hasSameCa := eq $ca.Cert (get $live "ca.crt" | b64dec) }}

{{- $certificate := dict "Cert" (get $live "tls.crt" | b64dec) "Key" (get $live "tls.key" | b64dec) }}
{{- if not (and $hasSameNames $hasSameCa) }}
  {{- $signer := buildCustomCert (b64enc $ca.Cert) (b64enc $ca.Key) }}
  {{- $days := int $.Values.broker.tls.validityDays }}
  {{- $key := genPrivateKey "ecdsa" }}
  {{- $certificate = genSignedCertWithKey (first .dnsNames) .addresses .dnsNames $days $signer $key }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "rabbitmq-workers.metadata" (dict
        "root" $
        "component" "broker"
        "suffix" .suffix
        "annotations" (dict "checksum/names" $checksum)) | nindent 2 }}
type: kubernetes.io/tls
stringData:
  tls.crt: {{ quote $certificate.Cert }}
  tls.key: {{ quote $certificate.Key }}
  ca.crt: {{ quote $ca.Cert }}
{{- end }}
{{- end }}
