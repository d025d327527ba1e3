{{- define "rabbitmq-workers.faults.tls" -}}
{{- with $tls := .Values.broker.tls }}
{{- if .enabled }}
{{- $existing := eq .source "existingSecret" }}
{{- if and $existing (not .existingSecret) }}
- broker.tls.source is existingSecret, and broker.tls.existingSecret does not say which
{{- end }}
{{- range $key := $existing | ternary list (list "existingSecret" "existingClientSecret") }}
{{- if get $tls $key }}
- broker.tls.{{ $key }} is set, and broker.tls.source is {{ $tls.source }}: set the source to existingSecret
{{- end }}
{{- end }}
{{- if and (eq .source "certManager") (not .certManager.issuerRef.name) }}
- broker.tls.source is certManager, and broker.tls.certManager.issuerRef.name does not say who issues the certificate
{{- end }}
{{- range $key := list "verifyClients" "betweenBrokers" }}
{{- if and $existing (not $tls.secretKeys.ca) (get $tls $key) }}
- broker.tls.{{ $key }} is true, and broker.tls.secretKeys.ca names no authority to verify certificates by
{{- end }}
{{- end }}
{{- if $existing }}
{{- include "rabbitmq-workers.faults.secretKeys" (dict
      "root" $ "path" "broker.tls" "secret" .existingSecret "values" . "needed" (list "certificate" "key" "ca")) }}
{{- end }}
{{- if and $existing .verifyClients (not .existingClientSecret) $.facts.workers }}
- broker.tls.verifyClients is true, and broker.tls.existingClientSecret does not say which certificate the workers have
{{- end }}
{{- end }}
{{- /* Brokers restart one by one, and one that talks otherwise than the rest never gets ready: the upgrade would hang. */}}
{{- if gt (int (dig "spec" "replicas" 0 $.facts.present)) 1 }}
{{- $name := $.facts.broker }}
{{- $isEncrypted := hasKey ((lookup "v1" "ConfigMap" $.Release.Namespace $name).data | default dict) "inter_node_tls.config" }}
{{- $isWanted := and .enabled .betweenBrokers }}
{{- if ne $isEncrypted $isWanted }}
- broker.tls.betweenBrokers {{ $isWanted | ternary "is true, and the brokers that run do not encrypt what they say to each other" "is off, and the brokers that run encrypt what they say to each other" }}: those of both kinds cannot be one cluster. Keep it as it is{{ if $isWanted }} (set it to false){{ end }}, or stop them all with `kubectl scale statefulset --namespace {{ $.Release.Namespace }} {{ $name }} --replicas=0` and upgrade then
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.faults.externalTls" -}}
{{- with .Values.externalBroker }}
{{- include "rabbitmq-workers.faults.secretKeys" (dict
      "root" $ "path" "externalBroker" "secret" .existingSecret "values" . "needed" (list (empty .url | ternary "url" "password"))) }}
{{- end }}
{{- with .Values.externalBroker.tls }}
{{- include "rabbitmq-workers.faults.secretKeys" (dict
      "root" $ "path" "externalBroker.tls" "secret" .existingSecret "values" . "needed" (list "ca" "certificate" "key")) }}
{{- $keys := .secretKeys }}
{{- if ne (empty $keys.certificate) (empty $keys.key) }}
- externalBroker.tls.secretKeys.{{ empty $keys.key | ternary "certificate" "key" }} is set, and the other of certificate and key is not: one is of no use without the other
{{- end }}
{{- if and $keys.certificate (not .existingSecret) }}
- externalBroker.tls.secretKeys.certificate is set, and externalBroker.tls.existingSecret does not say in which Secret it is
{{- end }}
{{- if and (or .existingSecret .serverName) (hasPrefix "amqp://" $.Values.externalBroker.url) }}
- externalBroker.tls is set, and externalBroker.url is not amqps://, which alone is encrypted
{{- end }}
{{- end }}
{{- end -}}

{{/* What is wrong about the broker's ports and its Service. */}}
{{- define "rabbitmq-workers.faults.ports" -}}
{{- $names := dict "epmd" "4369" "distribution" "25672" }}
{{- range .facts.ports }}
{{- if hasKey $names .name }}
- broker.extraPorts has {{ .name }}, which is the name of another port: give it another
{{- else if has (toString .number) (values $names) }}
- broker.extraPorts has {{ .name }} with {{ .number }}, which another port has
{{- end }}
{{- $_ := set $names .name (toString .number) }}
{{- end }}
{{- with $service := .Values.broker.service }}
{{- if has .alias (list $.facts.broker (printf "%s-nodes" $.facts.broker)) }}
- broker.service.alias is {{ .alias }}, but the release already has a Service of that name: remove the alias
{{- end }}
{{- range $name, $_ := .nodePorts }}
{{- if not (or (hasKey $names $name) (has $name (list "amqp" "management" "metrics" "amqps" "management-tls" "metrics-tls"))) }}
- broker.service.nodePorts has {{ $name }}, and there is no port of that name, in broker.extraPorts either
{{- end }}
{{- end }}
{{- if and (eq .ipFamilyPolicy "SingleStack") (gt (len .ipFamilies) 1) }}
- broker.service.ipFamilyPolicy is SingleStack, and broker.service.ipFamilies has {{ join " and " .ipFamilies }}: leave one, or use PreferDualStack or RequireDualStack
{{- end }}
{{- if eq .type "ClusterIP" }}
{{- if .nodePorts }}
- broker.service.nodePorts is set, and broker.service.type is ClusterIP, which opens none: set NodePort or LoadBalancer
{{- end }}
{{- if .externalTrafficPolicy }}
- broker.service.externalTrafficPolicy is set, and broker.service.type is ClusterIP: it is for NodePort and LoadBalancer
{{- end }}
{{- end }}
{{- range $key := eq .type "LoadBalancer" | ternary list (list "loadBalancerClass" "loadBalancerSourceRanges") }}
{{- if get $service $key }}
- broker.service.{{ $key }} is set, and broker.service.type is {{ $service.type }}, not LoadBalancer
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* What is wrong about the address that the workers are to use. */}}
{{- define "rabbitmq-workers.faults.connection" -}}
{{- $external := .Values.externalBroker -}}
{{- if .Values.broker.enabled }}
{{- if or $external.url $external.existingSecret }}
- externalBroker.{{ empty $external.url | ternary "existingSecret" "url" }} is set, and broker.enabled is true: the workers can use one broker only
{{- end }}
{{- else if $external.url }}
{{- $host := "([^:@/?#,\\s]+|\\[[0-9a-fA-F:]+\\])(:[0-9]+)?" }}
{{- $isAddress := regexMatch (printf "^amqps?://([^:@/?#]+(:[^:@/?#]+)?@)?%s(,%s)*(/[^/?#]*)?$" $host $host) $external.url }}
{{- $hasPassword := regexMatch "://[^@/]*:[^@/]*@" $external.url }}
{{- if not $isAddress }}
- externalBroker.url is not of the form amqp://user:password@host:5672/vhost, with several hosts as host:5672,other:5672 (in user, password and vhost write : / @ ? # % as %3A %2F %40 %3F %23 %25)
{{- else if not (or $hasPassword $external.existingSecret) }}
- externalBroker.url has no password, and externalBroker.existingSecret is not set: the workers could not log in
{{- else if and $hasPassword $external.existingSecret }}
- externalBroker.url has a password, and externalBroker.existingSecret is set: remove one of the two
{{- end }}
{{- range $isAddress | ternary .facts.externalPorts list }}
{{- if or (lt (int .) 1) (gt (int .) 65535) }}
- externalBroker.url has the port {{ . }}: ports are 1 to 65535
{{- end }}
{{- end }}
{{- else if not $external.existingSecret }}
{{- $unserved := list }}
{{- range .facts.workers }}{{ if not .values.existingSecret }}{{ $unserved = append $unserved (printf "%s.existingSecret" .path) }}{{ end }}{{ end }}
{{- if $unserved }}
- broker.enabled is false, and none of externalBroker.url, externalBroker.existingSecret, {{ join ", " $unserved }} says which broker to use instead
{{- end }}
{{- end }}
{{- end -}}

{{/* Who would be kept out by the NetworkPolicies, or not find the way in. */}}
{{- define "rabbitmq-workers.faults.network" -}}
{{- $values := .Values -}}
{{- $broker := .Values.broker -}}
{{- if and $broker.enabled $values.ingress.enabled (not $values.ingress.hosts) }}
- ingress.enabled is true, and ingress.hosts is empty: it does not say under which name the management page is to be found
{{- end }}
{{- if and $broker.enabled $values.httpRoute.enabled (not $values.httpRoute.parentRefs) }}
- httpRoute.enabled is true, and httpRoute.parentRefs is empty: it does not say which gateway is to serve the management page
{{- end }}
{{- with $values.networkPolicy }}
{{- if .enabled }}
{{- $scrapers := list }}
{{- range $kind := list "serviceMonitor" "podMonitor" }}
{{- if (get $values.monitoring $kind).enabled }}{{ $scrapers = append $scrapers (printf "monitoring.%s.enabled" $kind) }}{{ end }}
{{- end }}
{{- if and $scrapers (not .from.metrics) }}
- networkPolicy.enabled and {{ join ", " $scrapers }} are true, and networkPolicy.from.metrics is empty: Prometheus would be kept out
{{- end }}
{{- if $broker.enabled }}
{{- $visitors := list }}
{{- range $kind := list "ingress" "httpRoute" }}
{{- if (get $values $kind).enabled }}{{ $visitors = append $visitors (printf "%s.enabled is true" $kind) }}{{ end }}
{{- end }}
{{- range $worker := $.facts.workers }}
{{- with .values.autoscaling }}
{{- if and (eq .type "keda") (not .keda.managementUrl) }}{{ $visitors = append $visitors (printf "%s.autoscaling.type is keda" $worker.path) }}{{ end }}
{{- end }}
{{- end }}
{{- if and $visitors (not .from.management) }}
- networkPolicy.enabled is true, {{ join ", " $visitors }}, and networkPolicy.from.management is empty: who asks the management API would be kept out
{{- end }}
{{- if and $broker.extraPorts (not .from.extraPorts) }}
- networkPolicy.enabled is true, broker.extraPorts has {{ (first $broker.extraPorts).name }}, and networkPolicy.from.extraPorts is empty: who talks that protocol would be kept out
{{- end }}
{{- if not (or (eq $broker.service.type "ClusterIP") .from.amqp .from.management .from.metrics .from.extraPorts) }}
- networkPolicy.enabled is true, broker.service.type is {{ $broker.service.type }}, and networkPolicy.from.amqp is empty, as is the rest of networkPolicy.from: who comes from outside would be kept out
{{- end }}
{{- else }}
{{- $ports := toStrings .externalBroker.ports }}
{{- range $.facts.externalPorts }}
{{- if not (has . $ports) }}
- networkPolicy.externalBroker.ports is {{ join ", " $ports }}, without {{ . }}, {{ contains (printf ":%s" .) $values.externalBroker.url | ternary "a port of externalBroker.url" "the port of externalBroker.url where it names none" }}: the workers would be kept from it
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
