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
{{- $present := $secret.data | default dict }}
{{- $isSame := eq $checksum (dig "metadata" "annotations" "checksum/names" "" $secret) }}
{{- $made := dict "Cert" (get $present "tls.crt" | b64dec) "Key" (get $present "tls.key" | b64dec) }}
{{- if not (and $isSame (eq $ca.Cert (get $present "ca.crt" | b64dec))) }}
  {{- $signer := buildCustomCert (b64enc $ca.Cert) (b64enc $ca.Key) }}
  {{- $made = genSignedCertWithKey (first .dnsNames) .addresses .dnsNames (int $.Values.broker.tls.validityDays) $signer (genPrivateKey "ecdsa") }}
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
  tls.crt: {{ quote $made.Cert }}
  tls.key: {{ quote $made.Key }}
  ca.crt: {{ quote $ca.Cert }}
{{- end }}
{{- end }}
