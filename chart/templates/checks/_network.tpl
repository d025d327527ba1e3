{{- define "rabbitmq-workers.checks.tls" -}}
{{- with $tls := .Values.broker.tls }}
{{- if .enabled }}
{{- $existing := eq .source "existingSecret" }}
{{- if and $existing (not .existingSecret) }}
- broker.tls.source is existingSecret, but broker.tls.existingSecret is empty: name the Secret with the certificate
{{- end }}
{{- range $key := list "existingSecret" "existingClientSecret" }}
{{- if and (not $existing) (get $tls $key) }}
- broker.tls.{{ $key }} is set, but broker.tls.source is {{ $tls.source }}: set the source to existingSecret
{{- end }}
{{- end }}
{{- if and (eq .source "certManager") (not .certManager.issuerRef.name) }}
- broker.tls.source is certManager, but broker.tls.certManager.issuerRef.name is empty: name the issuer
{{- end }}
{{- range $key := list "verifyClients" "interNode" }}
{{- if and $existing (not $tls.secretKeys.ca) (get $tls $key) }}
- broker.tls.{{ $key }} is true, but broker.tls.secretKeys.ca is empty: verifying certificates needs a CA
{{- end }}
{{- end }}
{{- if $existing }}
{{- include "rabbitmq-workers.checks.secretKeys" (dict
      "root" $ "path" "broker.tls" "secret" .existingSecret "values" . "needed" (list "certificate" "key" "ca")) }}
{{- include "rabbitmq-workers.checks.secretKeys" (dict
      "root" $ "path" "broker.tls" "field" "existingClientSecret" "secret" .existingClientSecret "values" . "needed" (list "certificate" "key")) }}
{{- end }}
{{- if and $existing .verifyClients (not .existingClientSecret) $.facts.workers }}
- broker.tls.verifyClients is true, but broker.tls.existingClientSecret is empty: name the Secret with the workers' certificate
{{- end }}
{{- end }}
{{- /* Brokers restart one at a time. One that switches protocol never becomes ready, so the upgrade would hang. */}}
{{- if gt (int (dig "spec" "replicas" 0 $.facts.liveStatefulSet)) 1 }}
{{- $name := $.facts.broker }}
{{- $liveConfig := include "rabbitmq-workers.lookup.configMap" (dict "root" $ "name" $name) | fromJson }}
{{- $isEncrypted := hasKey ($liveConfig.data | default dict) "inter_node_tls.config" }}
{{- $isWanted := and .enabled .interNode }}
{{- if ne $isEncrypted $isWanted }}
- broker.tls.interNode {{ if $isWanted }}is true, but the running brokers do not use TLS between them{{ else }}is off, but the running brokers use TLS between them{{ end }}: a cluster cannot mix the two. Keep the current setting{{ if $isWanted }} (set it to false){{ end }}, or {{ include "rabbitmq-workers.stopBrokers" $ }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.externalTls" -}}
{{- with .Values.externalBroker }}
{{- $needed := list "url" }}
{{- if .url }}{{ $needed = list "password" }}{{ end }}
{{- include "rabbitmq-workers.checks.secretKeys" (dict
      "root" $ "path" "externalBroker" "secret" .existingSecret "values" . "needed" $needed) }}
{{- end }}
{{- with .Values.externalBroker.tls }}
{{- include "rabbitmq-workers.checks.secretKeys" (dict
      "root" $ "path" "externalBroker.tls" "secret" .existingSecret "values" . "needed" (list "ca" "certificate" "key")) }}
{{- $keys := .secretKeys }}
{{- if ne (empty $keys.certificate) (empty $keys.key) }}
- externalBroker.tls.secretKeys.{{ if $keys.key }}key{{ else }}certificate{{ end }} is set, but a client certificate needs both certificate and key: set both or neither
{{- end }}
{{- if and $keys.certificate (not .existingSecret) }}
- externalBroker.tls.secretKeys.certificate is set, but externalBroker.tls.existingSecret is empty: name the Secret with the certificate
{{- end }}
{{- if and (or .existingSecret .serverName) (hasPrefix "amqp://" $.Values.externalBroker.url) }}
- externalBroker.tls is set, but externalBroker.url is not amqps://: change the scheme to use TLS
{{- end }}
{{- end }}
{{- end -}}

{{/* Checks the broker's ports and Service. */}}
{{- define "rabbitmq-workers.checks.ports" -}}
{{- $names := dict "epmd" "4369" "distribution" "25672" }}
{{- range .facts.ports }}
{{- if hasKey $names .name }}
- broker.extraPorts has {{ .name }}, which is already a port name: choose another name
{{- else if has (toString .number) (values $names) }}
- broker.extraPorts has {{ .name }} with {{ .number }}, which is already in use: choose another port
{{- end }}
{{- $_ := set $names .name (toString .number) }}
{{- end }}
{{- with $service := .Values.broker.service }}
{{- if has .alias (list $.facts.broker $.facts.clientService.name (printf "%s-nodes" $.facts.broker)) }}
- broker.service.alias is {{ .alias }}, but the release already has a Service of that name: remove the alias
{{- end }}
{{- range $name, $_ := .nodePorts }}
{{- if not (or (hasKey $names $name) (has $name (list "amqp" "management" "metrics" "amqps" "management-tls" "metrics-tls"))) }}
- broker.service.nodePorts has {{ $name }}, but no port has that name: correct it or add it to broker.extraPorts
{{- else if and $service.ports (not (has $name $service.ports)) }}
- broker.service.nodePorts has {{ $name }}, but broker.service.ports does not: add it there, or remove the node port
{{- end }}
{{- end }}
{{- if and (has .ipFamilyPolicy (list "" "SingleStack")) (gt (len .ipFamilies) 1) }}
- broker.service.ipFamilyPolicy is {{ .ipFamilyPolicy | default "empty" }}, but broker.service.ipFamilies has {{ join " and " .ipFamilies }}: remove one, or use PreferDualStack or RequireDualStack
{{- end }}
{{- if eq .type "ClusterIP" }}
{{- range $key := list "ports" "nodePorts" "externalTrafficPolicy" }}
{{- if get $service $key }}
- broker.service.{{ $key }} is set, but broker.service.type is ClusterIP: use NodePort or LoadBalancer
{{- end }}
{{- end }}
{{- end }}
{{- if ne .type "LoadBalancer" }}
{{- range $key := list "loadBalancerClass" "loadBalancerSourceRanges" }}
{{- if get $service $key }}
- broker.service.{{ $key }} is set, but broker.service.type is {{ $service.type }}, not LoadBalancer
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.exposedPorts" -}}
{{- $service := .Values.broker.service }}
{{- $names := list }}
{{- range .facts.ports }}{{ $names = append $names .name }}{{ end }}
{{- range $service.ports }}
{{- if not (has . $names) }}
- broker.service.ports has {{ . }}, but the broker has no such port: use one of {{ join ", " $names }}
{{- end }}
{{- end }}
{{- /* A load balancer's address and the node ports belong to their Service, and can't move to another. */}}
{{- if ne $service.type "ClusterIP" }}
{{- $new := .facts.clientService.name }}
{{- $old := without (list .facts.broker (printf "%s-external" .facts.broker)) $new | first }}
{{- $liveType := include "rabbitmq-workers.lookup.service" (dict "root" . "name" $old) | fromJson | dig "spec" "type" "ClusterIP" }}
{{- if ne $liveType "ClusterIP" }}
- broker.service.ports is {{ join ", " $service.ports | default "empty" }}, so {{ $new }} would replace the {{ $liveType }} Service {{ $old }}, and clients would lose its address. Undo this change, or give up the address with `kubectl patch service --namespace {{ .Release.Namespace }} {{ $old }} --patch '{"spec": {"type": "ClusterIP", "loadBalancerSourceRanges": null}}'` and upgrade again
{{- end }}
{{- end }}
{{- end -}}

{{/* Checks the broker URL that the workers use. */}}
{{- define "rabbitmq-workers.checks.connection" -}}
{{- $external := .Values.externalBroker -}}
{{- if .Values.broker.enabled }}
{{- if or $external.url $external.existingSecret }}
- externalBroker.{{ if $external.url }}url{{ else }}existingSecret{{ end }} is set, but broker.enabled is true: set it to false to use the external broker
{{- else if $external.management.existingSecret }}
- externalBroker.management.existingSecret is set, but broker.enabled is true: set it to false to use the external broker
{{- end }}
{{- else if $external.url }}
{{- $host := "([^:@/?#,\\s]+|\\[[0-9a-fA-F:]+\\])(:[0-9]+)?" }}
{{- $isAddress := regexMatch (printf "^amqps?://([^:@/?#]+(:[^:@/?#]+)?@)?%s(,%s)*(/[^/?#]*)?$" $host $host) $external.url }}
{{- $hasPassword := regexMatch "://[^@/]*:[^@/]*@" $external.url }}
{{- if not $isAddress }}
- externalBroker.url is not of the form amqp://user:password@host:5672/vhost: list several hosts as host:5672,other:5672, and encode : / @ ? # % in the user, password and vhost as %3A %2F %40 %3F %23 %25
{{- else if not (or $hasPassword $external.existingSecret) }}
- externalBroker.url has no password, and externalBroker.existingSecret is not set: provide the password in one of them
{{- else if and $hasPassword $external.existingSecret }}
- externalBroker.url has a password, and externalBroker.existingSecret is set: remove one of them
{{- end }}
{{- range .facts.externalPorts }}
{{- if and $isAddress (or (lt (int .) 1) (gt (int .) 65535)) }}
- externalBroker.url has the port {{ . }}: expected 1 to 65535
{{- end }}
{{- end }}
{{- else if not $external.existingSecret }}
{{- $unserved := list }}
{{- range .facts.workers }}{{ if not .values.existingSecret }}{{ $unserved = append $unserved (printf "%s.existingSecret" .path) }}{{ end }}{{ end }}
{{- if $unserved }}
- broker.enabled is false, so the workers have no broker: set externalBroker.url, externalBroker.existingSecret or {{ join " and " $unserved }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Reports incomplete routes, and clients that the NetworkPolicies would block. */}}
{{- define "rabbitmq-workers.checks.network" -}}
{{- $values := .Values -}}
{{- $broker := .Values.broker -}}
{{- if and $broker.enabled $values.ingress.enabled (not $values.ingress.hosts) }}
- ingress.enabled is true, but ingress.hosts is empty: add a hostname for the management UI
{{- end }}
{{- if and $broker.enabled $values.httpRoute.enabled (not $values.httpRoute.parentRefs) }}
- httpRoute.enabled is true, but httpRoute.parentRefs is empty: add the gateway that should serve the management UI
{{- end }}
{{- with $values.networkPolicy }}
{{- if .enabled }}
{{- $scrapers := list }}
{{- range $kind := list "serviceMonitor" "podMonitor" }}
{{- if (get $values.monitoring $kind).enabled }}{{ $scrapers = append $scrapers (printf "monitoring.%s.enabled" $kind) }}{{ end }}
{{- end }}
{{- if and $scrapers (not .from.metrics) }}
- networkPolicy.enabled and {{ join ", " $scrapers }} are true, but networkPolicy.from.metrics is empty: Prometheus would be blocked; add it there
{{- end }}
{{- if $broker.enabled }}
{{- $clients := list }}
{{- range $kind := list "ingress" "httpRoute" }}
{{- if (get $values $kind).enabled }}{{ $clients = append $clients (printf "%s.enabled is true" $kind) }}{{ end }}
{{- end }}
{{- range $worker := $.facts.workers }}
{{- with .values.autoscaling }}
{{- if and (eq .type "keda") (not .keda.managementUrl) }}{{ $clients = append $clients (printf "%s.autoscaling.type is keda" $worker.path) }}{{ end }}
{{- end }}
{{- end }}
{{- if and $clients (not .from.management) }}
- networkPolicy.enabled is true, {{ join ", " $clients }}, but networkPolicy.from.management is empty: clients of the management API would be blocked; add them there
{{- end }}
{{- if and $broker.extraPorts (not .from.extraPorts) }}
- networkPolicy.enabled is true, broker.extraPorts has {{ (first $broker.extraPorts).name }}, but networkPolicy.from.extraPorts is empty: clients of that port would be blocked; add them there
{{- end }}
{{- if not (or (eq $broker.service.type "ClusterIP") .from.amqp .from.management .from.metrics .from.extraPorts) }}
- networkPolicy.enabled is true, broker.service.type is {{ $broker.service.type }}, but networkPolicy.from.amqp is empty, as is the rest of networkPolicy.from: external clients would be blocked; add them there
{{- end }}
{{- else }}
{{- with $values.externalBroker.management.url }}
{{- $port := regexFind "^[a-z]+://[^/]+" . | regexFind ":[0-9]+$" | trimPrefix ":" | default (hasPrefix "https:" . | ternary "443" "80") }}
{{- if not (has $port (toStrings $values.networkPolicy.externalBroker.managementPorts)) }}
- networkPolicy.externalBroker.managementPorts lacks {{ $port }}, the port of externalBroker.management.url: the reconciler would be blocked; add the port
{{- end }}
{{- end }}
{{- $ports := toStrings .externalBroker.ports }}
{{- range $.facts.externalPorts }}
{{- if not (has . $ports) }}
- networkPolicy.externalBroker.ports is {{ join ", " $ports }}, without {{ . }}, {{ if contains (printf ":%s" .) $values.externalBroker.url }}a port of externalBroker.url{{ else }}the default port of externalBroker.url{{ end }}: the workers would be blocked; add the port
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
