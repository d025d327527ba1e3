{{- include "rabbitmq-workers.facts" . -}}
{{- with .Values.broker -}}
{{- if and .enabled .tls.enabled (eq .tls.source "generated") -}}
{{- $ca := $.facts.ca -}}
{{- $days := int .tls.validityDays -}}
# Upgrades use the CA key to sign new certificates. No pod mounts it.
apiVersion: v1
kind: Secret
metadata:
  {{- include "rabbitmq-workers.metadata" (dict "root" $ "component" "broker" "suffix" "ca") | nindent 2 }}
type: kubernetes.io/tls
stringData:
  {{- dict "tls.crt" $ca.Cert "tls.key" $ca.Key | toYaml | nindent 2 }}
{{- $server := dict "suffix" "tls" "names" $.facts.tls.names "dnsNames" $.facts.tls.dnsNames "addresses" $.facts.tls.addresses }}
{{- $client := dict "suffix" "client-tls" "names" (list $.facts.fullname) "dnsNames" (list $.facts.fullname) "addresses" list }}
{{- $certificates := list $server }}
{{- if .tls.verifyClients }}{{ $certificates = append $certificates $client }}{{ end }}
{{- /* Reuse a certificate while its names are unchanged. */}}
{{- range $certificates }}
{{- $checksum := toJson .names | sha256sum | trunc 16 }}
{{- $secret := include "rabbitmq-workers.lookup.secret" (dict "root" $ "name" (printf "%s-%s" $.facts.broker .suffix)) | fromJson }}
{{- $present := $secret.data | default dict }}
{{- $isSame := eq $checksum (dig "metadata" "annotations" "checksum/names" "" $secret) }}
{{- $made := dict "Cert" (get $present "tls.crt" | b64dec) "Key" (get $present "tls.key" | b64dec) }}
{{- if not (and $isSame (eq $ca.Cert (get $present "ca.crt" | b64dec))) }}
{{- $signer := buildCustomCert (b64enc $ca.Cert) (b64enc $ca.Key) }}
{{- $made = genSignedCertWithKey (first .names) .addresses .dnsNames $days $signer (genPrivateKey "ecdsa") }}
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
  {{- dict "tls.crt" $made.Cert "tls.key" $made.Key "ca.crt" $ca.Cert | toYaml | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
