{{/* Reports a source of certificates that lacks its settings, or that would ignore those of another source. */}}
{{- define "rabbitmq-workers.checks.tlsSource" -}}
  {{- $tls := .Values.broker.tls }}
  {{- $issuer := $tls.certManager.issuerRef.name }}

  {{- if not $tls.enabled }}
    {{- /* Nothing to report: a warning says that the other values have no effect. */}}
  {{- else if and (ne $tls.source "existingSecret") (or $tls.existingSecret $tls.existingClientSecret) }}
    {{- $key := empty $tls.existingSecret | ternary "existingClientSecret" "existingSecret" }}
    - broker.tls.{{ $key }} is set, but broker.tls.source is {{ $tls.source }}. To use your Secret,
      set broker.tls.source to existingSecret. To keep the source {{ $tls.source }}, remove
      broker.tls.{{ $key }}
  {{- else if and (eq $tls.source "existingSecret") (not $tls.existingSecret) }}
    - broker.tls.source is existingSecret, but broker.tls.existingSecret is empty. Set it to the
      name of the Secret with the broker's certificate
  {{- else if and (eq $tls.source "certManager") (not $issuer) }}
    - broker.tls.source is certManager, but broker.tls.certManager.issuerRef.name is empty. Set it
      to the name of the cert-manager issuer that signs the broker's certificate
  {{- else if and (eq $tls.source "generated") $issuer }}
    - broker.tls.certManager.issuerRef.name is set, but broker.tls.source is generated. To use that
      issuer, set broker.tls.source to certManager
  {{- end }}
{{- end -}}

{{/* Checks the user's certificates, and a change of TLS between running brokers. */}}
{{- define "rabbitmq-workers.checks.tls" -}}
  {{- $tls := .Values.broker.tls }}
  {{- if and $tls.enabled (eq $tls.source "existingSecret") }}
    {{- include "rabbitmq-workers.checks.existingSecret" (dict
          "root" .
          "path" "broker.tls"
          "values" $tls
          "generated" (print .facts.broker "-tls")
          "needed" (list "certificate" "key" "ca")) }}
    {{- include "rabbitmq-workers.checks.existingSecret" (dict
          "root" .
          "path" "broker.tls"
          "field" "existingClientSecret"
          "values" $tls
          "generated" (print .facts.broker "-client-tls")
          "needed" (list "certificate" "key")) }}

    {{- range $key := list "verifyClients" "interNode" }}
      {{- if and (get $tls $key) (not $tls.secretKeys.ca) }}
        - broker.tls.{{ $key }} is true, but broker.tls.secretKeys.ca is empty, and verifying
          certificates needs a CA. Add the CA's certificate to your Secret, and name its key in
          broker.tls.secretKeys.ca. Or set broker.tls.{{ $key }} to false, which
        {{- if eq $key "interNode" }}
          leaves the traffic between brokers unencrypted
        {{- else }}
          lets clients connect without a certificate
        {{- end }}
      {{- end }}
    {{- end }}

    {{- if and $tls.verifyClients (not $tls.existingClientSecret) .facts.workers }}
      - broker.tls.verifyClients is true, but broker.tls.existingClientSecret is empty: name the
        Secret with the workers' certificate
    {{- end }}
  {{- end }}

  {{- /*
  Refuse to turn TLS between running brokers on or off. New brokers start first, and the others
  restart one at a time. The first to switch could not join the rest, so the upgrade would hang.
  */}}
  {{- if .facts.liveBrokers.havePeers }}
    {{- $liveConfig := lookup "v1" "ConfigMap" .Release.Namespace .facts.broker }}
    {{- $isEncrypted := hasKey ($liveConfig.data | default dict) "inter_node_tls.config" }}
    {{- $isWanted := and $tls.enabled $tls.interNode }}

    {{- if and $isWanted (not $isEncrypted) }}
      - broker.tls.interNode is true, but the running brokers do not use TLS between them, and a
        cluster cannot mix the two. To encrypt that traffic,
        {{ include "rabbitmq-workers.checks.changeAllBrokers" . }}. To leave it unencrypted, set
        broker.tls.interNode to false
    {{- else if and $isEncrypted (not $isWanted) }}
      - broker.tls.interNode is off, but the running brokers use TLS between them: a cluster cannot
        mix the two. Keep it on, or {{ include "rabbitmq-workers.checks.changeAllBrokers" . }}
    {{- else if and $isEncrypted (ne $tls.source "certManager") }}
      {{- include "rabbitmq-workers.checks.ca" . }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports a switch to a Secret that shares no CA with the running brokers' Secret. While no broker is
ready, or a rollout is unfinished, the switch may be the repair.
*/}}
{{- define "rabbitmq-workers.checks.ca" -}}
  {{- $live := dict "root" . }}
  {{- range .facts.liveBrokers.podSpec.volumes }}
    {{- if eq .name "tls" }}
      {{- /* broker.certificateSource sorts its items, so ca.crt is the first. */}}
      {{- $_ := merge $live (dict "name" .secret.secretName "key" (first .secret.items).key) }}
    {{- end }}
  {{- end }}

  {{- $status := .facts.liveStatefulSet.status | default dict }}
  {{- $isSettled := and .facts.liveBrokers.isReady (eq $status.currentRevision $status.updateRevision) }}
  {{- if and $isSettled $live.name (ne $live.name .facts.tls.server) }}
    {{- $new := dict "root" . "name" .facts.tls.server "key" .facts.tls.keys.ca }}
    {{- $newText := (.facts.ca).Cert | default (include "rabbitmq-workers.lookup.secretValue" $new) }}
    {{- $liveText := include "rabbitmq-workers.lookup.secretValue" $live }}

    {{- $certificate := "BEGINCERTIFICATE-+[^-]+" }}
    {{- $newCas := regexFindAll $certificate (nospace $newText) -1 }}
    {{- $liveCas := regexFindAll $certificate (nospace $liveText) -1 }}
    {{- $differs := and $newCas $liveCas }}
    {{- range $newCas }}
      {{- $differs = and $differs (not (has . $liveCas)) }}
    {{- end }}

    {{- if $differs }}
      - broker.tls.{{ empty .facts.ca | ternary "existingSecret" "source" }} gives the brokers the Secret
        {{ $new.name }}, whose CA differs from the one in {{ $live.name }}, so a new or restarted broker
        could not join. Keep using the Secret {{ $live.name }}, or
        {{ include "rabbitmq-workers.checks.changeAllBrokers" . }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Prints how to change a setting on which all brokers must agree, to end a sentence. Usage: root */}}
{{- define "rabbitmq-workers.checks.changeAllBrokers" -}}
  {{- if eq .facts.liveBrokers.count 1 -}}
    set broker.replicas to 1 for this upgrade, and add the other brokers in a second upgrade
  {{- else if lt .facts.replicas .facts.liveBrokers.count -}}
    {{- /* The guard can't remove brokers that have been stopped. */ -}}
    first run an upgrade that only lowers broker.replicas to {{ .facts.replicas }}, and then repeat this upgrade
  {{- else -}}
    follow docs/operations/runbooks.md#stop-all-brokers
  {{- end -}}
{{- end -}}

{{/* Checks the broker's ports and Service. */}}
{{- define "rabbitmq-workers.checks.ports" -}}
  {{- $names := dict "epmd" "4369" "distribution" "25672" }}
  {{- range .facts.ports }}
    {{- if hasKey $names .name }}
      - broker.extraPorts has {{ .name }}, which is already a port name: choose another name
    {{- else if has (toString .number) (values $names) }}
      - broker.extraPorts has {{ .name }} with {{ .number }}, which is already in use: choose
        another port
    {{- end }}
    {{- $_ := set $names .name (toString .number) }}
  {{- end }}

  {{- $service := .Values.broker.service }}
  {{- $serviceNames := list .facts.broker .facts.clientService.name (printf "%s-nodes" .facts.broker) }}
  {{- if .facts.hiddenMetrics }}
    {{- $serviceNames = append $serviceNames (printf "%s-metrics" .facts.broker) }}
  {{- end }}
  {{- if has $service.alias $serviceNames }}
    - broker.service.alias is {{ $service.alias }}, but the release already has a Service of that
      name: remove the alias
  {{- end }}

  {{- $clientPorts := omit $names "epmd" "distribution" | keys | sortAlpha }}
  {{- $tlsPorts := list "amqps" "management-tls" "metrics-tls" }}
  {{- range $service.ports }}
    {{- if and (not $.Values.broker.tls.enabled) (has . $tlsPorts) }}
      - broker.service.ports has {{ . }}, but TLS is off. To get that port, set broker.tls.enabled
        to true
    {{- else if not (has . $clientPorts) }}
      - broker.service.ports has {{ . }}, but the broker has no such port: use one of
        {{ join ", " $clientPorts }}
    {{- end }}
  {{- end }}

  {{- /* Environments with and without TLS may share values, so allow a node port for both forms. */}}
  {{- $counterparts := dict
        "amqp" "amqps" "management" "management-tls" "metrics" "metrics-tls"
        "amqps" "amqp" "management-tls" "management" "metrics-tls" "metrics" }}
  {{- range $name, $_ := $service.nodePorts }}
    {{- $isOpen := has $name $clientPorts }}
    {{- $counterpart := get $counterparts $name }}
    {{- if not (or $isOpen $counterpart) }}
      - broker.service.nodePorts has {{ $name }}, but the Service has no such port. Use one of
        {{ join ", " $clientPorts }}, or add the port to broker.extraPorts
    {{- else if not (or $isOpen (hasKey $service.nodePorts $counterpart)) }}
      - broker.service.nodePorts has {{ $name }}, but that port is closed while broker.tls.enabled is
        {{ $.Values.broker.tls.enabled }}. The open ports are {{ join ", " $clientPorts }}. Set
        broker.service.nodePorts.{{ $counterpart }} instead
    {{- else if and $isOpen $service.ports (not (has $name $service.ports)) }}
      - broker.service.nodePorts has {{ $name }}, but broker.service.ports does not. Remove the node
        port, unless you want to expose {{ $name }} too. In that case, add it to
        broker.service.ports
    {{- end }}
  {{- end }}

  {{- /*
  Setting or clearing broker.service.ports moves external clients to another Service. Refuse that,
  because a load balancer's address and node ports can't move with them.
  */}}
  {{- if ne $service.type "ClusterIP" }}
    {{- $new := .facts.clientService.name }}
    {{- $old := without (list .facts.broker (printf "%s-external" .facts.broker)) $new | first }}
    {{- $liveType := lookup "v1" "Service" .Release.Namespace $old | dig "spec" "type" "ClusterIP" }}
    {{- if ne $liveType "ClusterIP" }}
      - broker.service.ports is {{ join ", " $service.ports | default "empty" }}, so {{ $new }}
        would replace the {{ $liveType }} Service {{ $old }}, and clients would lose its address.
        Undo this change, or see docs/operations/runbooks.md#replace-the-external-service
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports settings that the Service's type doesn't have. The schema could only demand another type,
and a user who obeyed would expose the broker.
*/}}
{{- define "rabbitmq-workers.checks.serviceType" -}}
  {{- $service := .Values.broker.service }}
  {{- $unused := dict }}
  {{- if ne $service.type "LoadBalancer" }}
    {{- $unused = pick $service "loadBalancerClass" "loadBalancerSourceRanges" }}
  {{- end }}
  {{- if eq $service.type "ClusterIP" }}
    {{- $unused = merge $unused (pick $service "ports" "nodePorts") }}
    {{- $_ := set $unused "externalTrafficPolicy" (eq $service.externalTrafficPolicy "Local") }}
  {{- end }}

  {{- range $key, $isSet := $unused }}
    {{- if $isSet }}
      - broker.service.{{ $key }} is set, but has no effect while broker.service.type is
        {{ $service.type }}. Remove broker.service.{{ $key }}.
      {{- if eq $service.type "ClusterIP" }}
        Change the type only if you want to expose the broker outside the cluster
      {{- else }}
        A NodePort Service accepts clients from any address, so to restrict their addresses, use the
        type LoadBalancer instead
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Reports clients that the NetworkPolicies would block. */}}
{{- define "rabbitmq-workers.checks.networkPolicy" -}}
  {{- if .Values.networkPolicy.enabled }}
    {{- $scrapers := list }}
    {{- range $kind := list "serviceMonitor" "podMonitor" }}
      {{- if (get $.Values.monitoring $kind).enabled }}
        {{- $scrapers = append $scrapers (printf "monitoring.%s.enabled" $kind) }}
      {{- end }}
    {{- end }}
    {{- if and $scrapers (not .Values.networkPolicy.from.metrics) }}
      - networkPolicy.enabled and {{ join ", " $scrapers }} are true, but networkPolicy.from.metrics
        is empty, so Prometheus would be blocked. Add Prometheus to that list
    {{- end }}

    {{- if .Values.broker.enabled }}
      {{- include "rabbitmq-workers.checks.brokerIngress" . }}
    {{- else }}
      {{- include "rabbitmq-workers.checks.externalBrokerEgress" . }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Reports clients of the release's broker that networkPolicy.from leaves out. */}}
{{- define "rabbitmq-workers.checks.brokerIngress" -}}
  {{- $broker := .Values.broker }}
  {{- $from := .Values.networkPolicy.from }}

  {{- $clients := list }}
  {{- range $kind := list "ingress" "httpRoute" }}
    {{- if (get $.Values $kind).enabled }}
      {{- $clients = append $clients (printf "%s.enabled is true" $kind) }}
    {{- end }}
  {{- end }}
  {{- range .facts.workers }}
    {{- $scaling := .componentValues.autoscaling }}
    {{- if and (eq $scaling.type "keda") (not $scaling.keda.managementUrl) }}
      {{- $clients = append $clients (printf "%s.autoscaling.type is keda" .path) }}
    {{- end }}
  {{- end }}
  {{- if and $clients (not $from.management) }}
    - networkPolicy.enabled is true, {{ join ", " $clients }}, but networkPolicy.from.management is
      empty, so clients of the management API would be blocked. Add them to that list
  {{- end }}

  {{- if and $broker.extraPorts (not $from.extraPorts) }}
    - networkPolicy.enabled is true, broker.extraPorts has {{ (first $broker.extraPorts).name }},
      but networkPolicy.from.extraPorts is empty, so clients of that port would be blocked. Add them
      to that list
  {{- end }}

  {{- $allowsAnyClient := or $from.amqp $from.management $from.metrics $from.extraPorts }}
  {{- if and (ne $broker.service.type "ClusterIP") (not $allowsAnyClient) }}
    - networkPolicy.enabled is true, broker.service.type is {{ $broker.service.type }}, but
      networkPolicy.from.amqp is empty, as is the rest of networkPolicy.from, so external clients
      would be blocked. Add their addresses to the list for the port that they use, as an ipBlock.
      Also set broker.service.externalTrafficPolicy to Local, or the brokers may see a node's
      address in place of the client's
  {{- end }}
{{- end -}}

{{/* Reports ports of the external broker that networkPolicy.externalBroker leaves out. */}}
{{- define "rabbitmq-workers.checks.externalBrokerEgress" -}}
  {{- $external := .Values.externalBroker }}
  {{- $allowed := .Values.networkPolicy.externalBroker }}

  {{- with regexFind "^[^@]*$" $external.management.url }}
    {{- $defaultPort := hasPrefix "https:" . | ternary "443" "80" }}
    {{- $port := regexFind "^[a-z]+://[^/]+" . | regexFind ":[0-9]+$" | trimPrefix ":" | default $defaultPort }}
    {{- if not (has $port (toStrings $allowed.managementPorts)) }}
      - networkPolicy.externalBroker.managementPorts lacks {{ $port }}, the port of
        externalBroker.management.url: the reconciler would be blocked. Add the port
    {{- end }}
  {{- end }}

  {{- $ports := toStrings $allowed.ports }}
  {{- range .facts.externalPorts }}
    {{- if not (has . $ports) }}
      {{- $isInUrl := contains (printf ":%s" .) $external.url }}
      - networkPolicy.externalBroker.ports is {{ join ", " $ports }}, without {{ . }},
        {{ $isInUrl | ternary "a port" "the default port" }} of externalBroker.url: the workers
        would be blocked. Add the port
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports pods that would have no DNS server, which Kubernetes refuses without naming the value. Also
reports pods that would use their node's DNS server, which doesn't know the brokers' names.
*/}}
{{- define "rabbitmq-workers.checks.dnsPolicy" -}}
  {{- range append .facts.workers (dict "path" "broker" "componentValues" .Values.broker) }}
    {{- $policy := .componentValues.dnsPolicy }}
    {{- $usesNodeDns := and (.componentValues.extraPodSpec).hostNetwork (has $policy (list "" "ClusterFirst")) }}

    {{- if and (eq $policy "None") (not .componentValues.dnsConfig.nameservers) }}
      - {{ .path }}.dnsPolicy is None, so its pods have no DNS server: set
        {{ .path }}.dnsConfig.nameservers
    {{- else if and $.Values.broker.enabled $usesNodeDns }}
      - {{ .path }}.extraPodSpec.hostNetwork is true, so its pods could not resolve the brokers'
        names. Set {{ .path }}.dnsPolicy to ClusterFirstWithHostNet
    {{- end }}
  {{- end }}
{{- end -}}
