{{/*
Sets `.facts.ports`, `listener`, `management` and `uiPort`. An Ingress or gateway needs extra configuration for a TLS
backend, so `uiPort` prefers the plaintext port.
*/}}
{{- define "rabbitmq-workers.facts.listeners" -}}
{{- $tls := .Values.broker.tls -}}
{{- $ports := list -}}
{{- $listener := dict "scheme" "amqp" "port" 5672 -}}
{{- $management := dict "scheme" "http" "port" "management" "number" 15672 "path" .Values.broker.managementPath -}}
{{- if or (not $tls.enabled) $tls.plainListeners -}}
{{- $ports = list
      (dict "name" "amqp" "number" 5672 "protocol" "amqp" "for" "amqp")
      (dict "name" "management" "number" 15672 "protocol" "http" "for" "management")
      (dict "name" "metrics" "number" 15692 "protocol" "http" "for" "metrics") -}}
{{- end -}}
{{- if $tls.enabled -}}
{{- $listener = dict "scheme" "amqps" "port" 5671 -}}
{{- $management = dict "scheme" "https" "port" "management-tls" "number" 15671 "path" .Values.broker.managementPath -}}
{{- $ports = concat $ports (list
      (dict "name" "amqps" "number" 5671 "protocol" "amqps" "for" "amqp")
      (dict "name" "management-tls" "number" 15671 "protocol" "https" "for" "management")
      (dict "name" "metrics-tls" "number" 15691 "protocol" "https" "for" "metrics")) -}}
{{- end -}}
{{- $_ := set .facts "uiPort" (index $ports 1) -}}
{{- range .Values.broker.extraPorts }}{{ $ports = append $ports (dict "name" .name "number" .port "for" "extraPorts") }}{{ end -}}
{{- $_ := set .facts "ports" $ports -}}
{{- $_ := set .facts "listener" $listener -}}
{{- $_ := set .facts "management" $management -}}
{{- end -}}

{{/*
Sets `.facts.clientService`. <fullname>-broker always has every port, because the release itself needs them. So a choice
of ports gets its own Service.
*/}}
{{- define "rabbitmq-workers.facts.clientService" -}}
{{- $service := dict "name" .facts.broker "ports" .facts.ports -}}
{{- with $names := .Values.broker.service.ports -}}
{{- $ports := list -}}
{{- range $.facts.ports -}}
{{- if has .name $names }}{{ $ports = append $ports . }}{{ end -}}
{{- end -}}
{{- $service = dict "name" (printf "%s-external" $.facts.broker) "ports" $ports -}}
{{- end -}}
{{- $_ := set .facts "clientService" $service -}}
{{- end -}}

{{/*
Sets `.facts.tls`:
  server, client, keys    the Secrets with the broker and worker certificates, and their keys
  serverName              the name that clients verify, if it isn't the Service name
  names                   every name in the broker certificate; only with TLS
  dnsNames, addresses     `names`, split into DNS names and IP addresses
*/}}
{{- define "rabbitmq-workers.facts.tls" -}}
{{- $tls := .Values.broker.tls -}}
{{- $service := .facts.broker -}}
{{- $found := dict
      "server" (printf "%s-tls" $service)
      "client" (printf "%s-client-tls" $service)
      "keys" (dict "certificate" "tls.crt" "key" "tls.key" "ca" "ca.crt") -}}
{{- if eq $tls.source "existingSecret" -}}
{{- $found = dict "server" $tls.existingSecret "client" $tls.existingClientSecret "keys" $tls.secretKeys -}}
{{- end -}}
{{- if and .Values.broker.enabled $tls.enabled -}}
{{- $names := include "rabbitmq-workers.broker.certificateNames" . | fromJsonArray -}}
{{- $dnsNames := list -}}
{{- $addresses := list -}}
{{- range $names -}}
{{- if or (contains ":" .) (regexMatch "^[0-9.]+$" .) -}}
{{- $addresses = append $addresses . -}}
{{- else -}}
{{- $dnsNames = append $dnsNames . -}}
{{- end -}}
{{- end -}}
{{- $found = merge $found (dict "serverName" $tls.serverName "names" $names "dnsNames" $dnsNames "addresses" $addresses) -}}
{{- end -}}
{{- $_ := set .facts "tls" $found -}}
{{- end -}}

{{/* Stores the generated CA in `.facts.ca`. With a new one, brokers would reject each other during the rollout. Usage: root */}}
{{- define "rabbitmq-workers.facts.ca" -}}
{{- if and .Values.broker.enabled .Values.broker.tls.enabled (eq .Values.broker.tls.source "generated") -}}
{{- $days := int .Values.broker.tls.validityDays -}}
{{- $name := printf "%s-ca" .facts.broker -}}
{{- $ca := dict -}}
{{- with (include "rabbitmq-workers.lookup.secret" (dict "root" . "name" $name) | fromJson).data -}}
{{- $ca = dict "Cert" (get . "tls.crt" | b64dec) "Key" (get . "tls.key" | b64dec) -}}
{{- /* Deleting the brokers' Secret asks for a renewal. With the same key, old and new certificates trust each other. */ -}}
{{- if not (include "rabbitmq-workers.lookup.secret" (dict "root" $ "name" (printf "%s-tls" $.facts.broker)) | fromJson) -}}
{{- $ca = genCAWithKey $name $days $ca.Key -}}
{{- end -}}
{{- else -}}
{{- $ca = genCAWithKey $name $days (genPrivateKey "ecdsa") -}}
{{- end -}}
{{- $_ := set .facts "ca" $ca -}}
{{- end -}}
{{- end -}}

{{/* Prints the names of the broker's Services and pods, and tls.extraNames, as a JSON array. Usage: root */}}
{{- define "rabbitmq-workers.broker.certificateNames" -}}
{{- $namespace := .Release.Namespace -}}
{{- $domain := printf "%s.svc.%s" $namespace .Values.clusterDomain -}}
{{- $names := list -}}
{{- range list .facts.broker .facts.clientService.name .Values.broker.service.alias | compact -}}
{{- $names = concat $names (list . (printf "%s.%s" . $namespace) (printf "%s.%s.svc" . $namespace) (printf "%s.%s" . $domain)) -}}
{{- end -}}
{{- $names = append $names (printf "*.%s-nodes.%s" .facts.broker $domain) -}}
{{- concat $names .Values.broker.tls.extraNames | uniq | toJson -}}
{{- end -}}

{{/*
Sets `.facts.memory`. The watermark is always absolute, because a broker in a container may base a relative one on the
node's memory.
*/}}
{{- define "rabbitmq-workers.facts.memory" -}}
{{- $limit := include "rabbitmq-workers.bytes" (dig "limits" "memory" nil .facts.resources.broker) -}}
{{- $given := .Values.broker.memoryWatermark -}}
{{- $watermark := "" -}}
{{- if not (hasSuffix "%" $given) -}}
{{- $watermark = include "rabbitmq-workers.bytes" $given -}}
{{- else if $limit -}}
{{- $watermark = div (mul (int64 $limit) (trimSuffix "%" $given | int64)) 100 | toString -}}
{{- end -}}
{{- /* 2Gi hold four write-ahead logs of the largest size. */ -}}
{{- $freeDisk := and $watermark (min $watermark 2147483648 | toString) -}}
{{- $_ := set .facts "memory" (dict "limit" $limit "watermark" $watermark "freeDisk" $freeDisk) -}}
{{- end -}}

{{/* The DNS name of one broker. Usage: dict "root" $ "ordinal" NUMBER */}}
{{- define "rabbitmq-workers.broker.host" -}}
{{- $broker := .root.facts.broker -}}
{{ $broker }}-{{ int .ordinal }}.{{ $broker }}-nodes.{{ .root.Release.Namespace }}.svc.{{ .root.Values.clusterDomain }}
{{- end -}}

{{/* The default node name. Kubernetes expands the variables. Usage: root */}}
{{- define "rabbitmq-workers.broker.nodeName" -}}
rabbit@$(POD_NAME).{{ .facts.broker }}-nodes.$(POD_NAMESPACE).svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "rabbitmq-workers.broker.image" -}}
{{- $tag := printf "%s-management" .Chart.AppVersion -}}
{{- include "rabbitmq-workers.image" (dict "root" . "image" .Values.broker.image "tag" $tag) -}}
{{- end -}}

{{- define "rabbitmq-workers.broker.version" -}}
{{- with .Values.broker -}}
{{- .upgradeGuard.version | default (regexFind "^v?[0-9]+\\.[0-9]+(\\.[0-9]+)?" (.image.tag | default $.Chart.AppVersion)) -}}
{{- end -}}
{{- end -}}

{{/* Prints "true" if RabbitMQ is known to be older than a release series. Usage: dict "root" $ "version" "4.3" */}}
{{- define "rabbitmq-workers.broker.isBefore" -}}
{{- with .root.facts.version -}}
{{- if semverCompare (printf "<%s.0-0" $.version) . }}true{{ end -}}
{{- end -}}
{{- end -}}
