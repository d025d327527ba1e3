{{/*
The certificates that the chart or cert-manager issues. Each one's `suffix` ends its Secret's name.
Usage: root
*/}}
{{- define "rabbitmq-workers.broker.certificates" -}}
{{- $namespace := .Release.Namespace -}}
{{- $domain := printf "%s.svc.%s" $namespace .Values.clusterDomain -}}
{{- $names := list -}}
{{- range list .facts.broker .facts.clientService.name .Values.broker.service.alias | compact -}}
  {{- $inNamespace := printf "%s.%s" . $namespace -}}
  {{- $names = concat $names (list . $inNamespace (print $inNamespace ".svc") (printf "%s.%s" . $domain)) -}}
{{- end -}}
{{- $names = append $names (printf "*.%s-nodes.%s" .facts.broker $domain) -}}

{{- $addresses := list -}}
{{- range append .Values.broker.tls.extraNames .Values.broker.tls.serverName | compact -}}
  {{- if regexMatch ":|^[0-9.]+$" . -}}
    {{- $addresses = append $addresses . -}}
  {{- else -}}
    {{- $names = append $names . -}}
  {{- end -}}
{{- end -}}

- {suffix: tls, dnsNames: {{ uniq $names | toJson }}, addresses: {{ uniq $addresses | toJson }}}
{{- if .Values.broker.tls.verifyClients }}
- {suffix: client-tls, dnsNames: [{{ quote .facts.fullname }}], addresses: []}
{{- end }}
{{- end -}}

{{/*
Prints the generated CA as JSON: {Cert, Key}. An existing CA is reused. Even a renewed CA keeps its
private key, or old and new brokers would reject each other during the rollout.
Usage: root
*/}}
{{- define "rabbitmq-workers.broker.ca" -}}
  {{- $name := printf "%s-ca" .facts.broker -}}
  {{- $live := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict -}}
  {{- $ca := dict "Cert" (get $live "tls.crt" | b64dec) "Key" (get $live "tls.key" | b64dec) -}}

  {{- /*
  Issue a CA certificate if there is none, or if the Secret with the brokers' certificate is
  missing: deleting that Secret is how users ask for a renewal.
  */ -}}
  {{- if not (and $live (lookup "v1" "Secret" .Release.Namespace .facts.tls.server)) -}}
    {{- $ca = genCAWithKey $name (int .Values.broker.tls.validityDays) (or $ca.Key (genPrivateKey "ecdsa")) -}}
  {{- end -}}
  {{- toJson $ca -}}
{{- end -}}

{{/* The fields of a `secret` volume with the brokers' certificate. Usage: root */}}
{{- define "rabbitmq-workers.broker.certificateSource" -}}
secretName: {{ quote .facts.tls.server }}
defaultMode: 0440
items:
  {{- $keys := .facts.tls.keys }}
  {{- range $path, $key := dict "tls.crt" $keys.certificate "tls.key" $keys.key "ca.crt" $keys.ca }}
  {{- if $key }}
  - key: {{ quote $key }}
    path: {{ $path }}
  {{- end }}
  {{- end }}
{{- end -}}
