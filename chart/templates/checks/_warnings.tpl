{{/* Warnings for NOTES.txt, one per line. Each names the value, the risk and a safer choice. Usage: root */}}
{{- define "rabbitmq-workers.warnings" -}}
{{- if .Values.broker.enabled }}
{{- range list "messages" "queues" "policies" "deadLetters" "users" "cluster" "secrets" "network" }}
{{- include (printf "rabbitmq-workers.warnings.%s" .) $ }}
{{- end }}
{{- else }}
{{- if hasPrefix "amqp://" .Values.externalBroker.url }}
WARNING: externalBroker.url is amqp://: passwords and messages are sent unencrypted. Use amqps://.
{{- end }}
{{- if hasPrefix "http://" .Values.externalBroker.management.url }}
WARNING: externalBroker.management.url is http://: its password is sent unencrypted. Use https://.
{{- end }}
{{- end }}
{{- if .facts.isShared }}
{{- include "rabbitmq-workers.warnings.queues" . }}
{{- include "rabbitmq-workers.warnings.deadLetters" . }}
{{- with keys .Values.users }}
NOTE: only the broker's owner can create users, so the chart leaves out {{ sortAlpha . | join ", " }}. The workers use the login of externalBroker.
{{- end }}
{{- end }}
{{- include "rabbitmq-workers.warnings.workers" . }}
{{- range .facts.movedDefaults }}
NOTE: {{ . }}, because a request cannot be above its limit.
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.warnings.messages" -}}
{{- with .Values.broker }}
{{- if not .persistence.enabled }}
WARNING: broker.persistence.enabled is false: a broker loses its messages whenever its pod is replaced.
{{- else if and (eq .persistence.retentionPolicy.whenDeleted "Delete") (not .persistence.existingClaim) }}
WARNING: broker.persistence.retentionPolicy.whenDeleted is Delete: uninstalling deletes all messages.
{{- end }}
{{- if .persistence.restoreFrom }}
WARNING: broker.persistence.restoreFrom is set: an upgrade would restore a deleted claim from that old backup. Remove it once the brokers run.
{{- end }}
{{- if eq $.facts.replicas 1 }}
WARNING: broker.replicas is 1: no messages flow while that broker is down. Use 3 to tolerate one failure.
{{- end }}
{{- if not (dig "limits" "memory" nil .resources) }}
WARNING: broker.resources.limits.memory is not set: a broker can use up its node's memory.
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.warnings.cluster" -}}
{{- with .Values.broker }}
{{- if eq .image.tag "latest" }}
WARNING: broker.image.tag is latest: any restart can upgrade RabbitMQ. Pin a version.
{{- end }}
{{- if not .preflight.enabled }}
WARNING: broker.preflight.enabled is false: a typo in broker.extraConfig or broker.image can stop a broker.
{{- end }}
{{- if not .upgradeGuard.enabled }}
WARNING: broker.upgradeGuard.enabled is false: an unsupported RabbitMQ upgrade can leave the brokers unable to start.
{{- end }}
{{- if and .upgradeGuard.enabled (not $.facts.version) }}
WARNING: broker.upgradeGuard.enabled is true, but upgrades are not guarded: broker.image.tag {{ .image.tag }} has no version number, so set broker.upgradeGuard.version.
{{- end }}
{{- if gt $.facts.replicas 1 }}
{{- if not .podDisruptionBudget.enabled }}
WARNING: broker.podDisruptionBudget.enabled is false: draining nodes can stop all brokers at once.
{{- end }}
{{- if and (eq .podAntiAffinity.preset "none") (not .affinity) (not .topologySpreadConstraints) }}
WARNING: broker.podAntiAffinity.preset is none: all brokers can land on one node and fail together.
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.warnings.secrets" -}}
{{- with .Values.broker.auth }}
{{- $given := list -}}
{{- range $key := list "password" "workerPassword" "scalerPassword" "erlangCookie" -}}
{{- if get $.Values.broker.auth $key -}}
{{- $given = append $given (printf "broker.auth.%s" $key) -}}
{{- end -}}
{{- end -}}
{{- with $given }}
WARNING: {{ join ", " . }} {{ if eq (len .) 1 }}is{{ else }}are{{ end }} in the values, which Helm stores with the release. Use broker.auth.existingSecret.
{{- end }}
{{- with include "rabbitmq-workers.generatedCredentials" $ | fromJsonArray }}
NOTE: credentials were generated, and `helm upgrade` keeps them. Tools that only render, such as Argo CD, generate new ones every time: set {{ join ", " . }} for those.
{{- end }}
{{- end }}
{{- end -}}

{{/* Warns when a failing message would be redelivered forever, or dropped. */}}
{{- define "rabbitmq-workers.warnings.queues" -}}
{{- range $worker := .facts.workers -}}
{{- range $queue := eq .role "consumer" | ternary .queues list -}}
{{- if eq (dig $queue "type" "" $.facts.queues) "classic" }}
WARNING: {{ $worker.path }} consumes from {{ $queue }}, and {{ include "rabbitmq-workers.queue.path" (list $ $queue "type") }} is classic: a message that crashes the worker is redelivered forever. Use quorum.
{{- end }}
{{- with dig $queue "deadLetter" dict $.Values.queues }}
{{- if not (or (dig "enabled" true .) .exchange .queue) }}
WARNING: queues.{{ $queue }}.deadLetter.enabled is false: rejected messages and those over the delivery limit are dropped.
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* A queue obeys only one policy, so a higher priority removes the chart's dead-lettering. */}}
{{- define "rabbitmq-workers.warnings.policies" -}}
{{- range $name, $queue := .facts.queues }}
{{- $deadLetter := $queue.deadLetter | default dict }}
{{- range $key, $policy := $.Values.policies }}
{{- $types := list "all" "queues" (printf "%s_queues" $queue.type) }}
{{- $isFor := and (eq (.vhost | default "/") $queue.vhost) (has (.applyTo | default "all") $types) }}
{{- /* A pattern that Go cannot compile, such as (?!...), may still match in RabbitMQ. */}}
{{- $fits := or (regexMatch .pattern $name) (not (regexMatch (printf "|%s" .pattern) "")) }}
{{- $wins := and $isFor (gt (int .priority) 0) $fits }}
{{- if and $wins (or $deadLetter.enabled $deadLetter.exchange $deadLetter.queue) (not (hasKey .definition "dead-letter-exchange")) }}
WARNING: policies.{{ $key }} overrides the chart's policy for the queue {{ $name }} and has no dead-letter-exchange: failed messages are dropped. Add the queue's settings to it, or narrow the pattern.
{{- else if and $wins $queue.consumerTimeoutSeconds (not (hasKey .definition "consumer-timeout")) }}
WARNING: policies.{{ $key }} overrides the chart's policy for the queue {{ $name }} and has no consumer-timeout: long jobs are interrupted. Add the queue's settings to it, or narrow the pattern.
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* A dead letter keeps its delivery count, so a queue with a delivery limit drops it on the next failure. */}}
{{- define "rabbitmq-workers.warnings.deadLetters" -}}
{{- $queues := .facts.queues -}}
{{- range $from, $queue := $queues -}}
{{- $letters := $queue.deadLetter | default dict -}}
{{- $targets := compact (list ($letters.queue | default "")) -}}
{{- range $.facts.bindings -}}
{{- if and (eq .source ($letters.exchange | default "")) (eq .vhost $queue.vhost) (eq .kind "queue") -}}
{{- $targets = append $targets .destination -}}
{{- end -}}
{{- end -}}
{{- range uniq $targets -}}
{{- $target := get $queues . | default dict -}}
{{- $its := $target.deadLetter | default dict -}}
{{- $limited := and (eq ($target.type | default "quorum") "quorum") (ne (int $target.deliveryLimit) -1) -}}
{{- if and (hasKey $.Values.queues .) $target $limited (not (or $its.enabled $its.exchange $its.queue)) }}
WARNING: queues.{{ . }} receives the dead letters of {{ $from }} and drops them if they fail again: set queues.{{ . }}.deliveryLimit to -1.
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* RabbitMQ checks a publish against the exchange's name. A worker's user gets amq.default anyway. */}}
{{- define "rabbitmq-workers.warnings.users" -}}
{{- $users := omit .Values.users "" }}
{{- range .facts.workers }}{{ $_ := unset $users .user }}{{ end }}
{{- range $name, $user := $users }}
{{- range $vhost, $permissions := .permissions }}
{{- /* With `configure`, a user may need `write` on a queue to bind it. */}}
{{- $isUseful := or (not .write) .configure }}
{{- range append (keys $.Values.exchanges) "amq.default" }}{{ $isUseful = or $isUseful (regexMatch $permissions.write .) }}{{ end }}
{{- range $queue, $_ := $.facts.queues }}
{{- if and (not $isUseful) (eq .vhost $vhost) (regexMatch $permissions.write $queue) }}
{{- $isUseful = true }}
WARNING: users.{{ $name }}.permissions.{{ $vhost }}.write matches the queue {{ $queue }}, but the user cannot publish to it: RabbitMQ checks the exchange. Add |^amq\.default$, which reaches every queue.
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.warnings.network" -}}
{{- if and .Values.ingress.enabled (not .Values.ingress.tls) }}
WARNING: ingress.tls is empty: management UI passwords are sent unencrypted, unless a proxy in front of the Ingress terminates TLS.
{{- end }}
{{- if .Values.httpRoute.enabled }}
{{- range .Values.httpRoute.parentRefs }}
{{- if not (or .sectionName (eq (int .port) 443)) }}
WARNING: httpRoute.parentRefs has {{ .name }} without a sectionName: the gateway may also serve the management UI over plain HTTP. Set sectionName to its HTTPS listener.
{{- end }}
{{- end }}
{{- end }}
{{- with .Values.broker }}
{{- $open := ne .service.type "ClusterIP" }}
{{- if and $open (not .tls.enabled) }}
WARNING: broker.service.type is {{ .service.type }} without broker.tls.enabled: passwords and messages leave the cluster unencrypted.
{{- else if and .tls.enabled .tls.plainListeners }}
WARNING: broker.tls.plainListeners is true: clients can still send passwords unencrypted.
{{- end }}
{{- if and (not .tls.enabled) (or .tls.existingSecret .tls.verifyClients (ne .tls.source "generated")) }}
WARNING: broker.tls.enabled is false: your other broker.tls values have no effect, and traffic is unencrypted.
{{- end }}
{{- if and .extraPorts .tls.enabled (not .tls.plainListeners) (not (regexMatch "\\.ssl\\b" .extraConfig)) }}
WARNING: broker.extraPorts has {{ (first .extraPorts).name }}, but broker.tls only covers AMQP, management and metrics. Add a TLS listener, such as mqtt.listeners.ssl.default, to broker.extraConfig.
{{- end }}
{{- if and $open (eq .service.type "LoadBalancer") (not .service.loadBalancerSourceRanges) }}
{{- $hasManagement := or (not .service.ports) (has "management" .service.ports) (has "management-tls" .service.ports) }}
WARNING: broker.service.loadBalancerSourceRanges is empty: the load balancer accepts connections from any address
{{- if $hasManagement }}, including to the management API. Choose its ports with broker.service.ports{{ end }}.
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.warnings.workers" -}}
{{- with .Values.queueDefaults }}
{{- if not (or .deadLetter.enabled .deadLetter.exchange .deadLetter.queue) }}
WARNING: queueDefaults.deadLetter.enabled is false: a message that uses up its retries is dropped.
{{- end }}
{{- end }}
{{- range $name, $queue := .Values.queues }}
{{- range $key, $_ := include "rabbitmq-workers.worker.queueOptions" $ | fromYaml }}
{{- if and (hasKey $queue $key) (not (hasKey $.facts.consumers $name)) }}
WARNING: queues.{{ $name }}.{{ $key }} has no effect, since no consumer lists {{ $name }} in its queues. Correct the name, or remove the value.
{{- end }}
{{- end }}
{{- end }}
{{- if .Values.audit }}
WARNING: audit is true: the workers log the id of every message. Turn it off in production.
{{- end }}
{{- with include "rabbitmq-workers.missingImage" . }}
WARNING: {{ . }}.
{{- end }}
{{- range .facts.frameworkWorkers }}
{{- if and .own.image (has (or .values.source .values.handler) (list "counter" "rabbitmq_workers.handlers:log_message")) }}
NOTE: the chart starts `workers` in {{ .path }}.image. If that image has a program of its own, set {{ .path }}.framework to none: see docs/chart/own-images.md.
{{- end }}
{{- end }}
{{- range .facts.workers }}
{{- if not (dig "limits" "memory" nil .values.resources) }}
WARNING: {{ .path }}.resources.limits.memory is not set: the worker can use up its node's memory.
{{- end }}
{{- end }}
{{- end -}}
