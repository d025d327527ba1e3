{{- /*
Refuses values that would lose messages, stop a broker or fail silently, and lists all of them at
once. Other mistakes are left to values.schema.json and the API server.

The checks are in charts/runtime/templates/checks. A check prints each error on a new line that
starts with a dash. A long error continues on indented lines, which `unwrap` joins. A check takes
the root context, unless its comment says otherwise.
*/ -}}
{{- include "rabbitmq-workers.facts" . -}}
{{- with include "rabbitmq-workers.checks" . | include "rabbitmq-workers.unwrap" | trim -}}
  {{- /* Remove duplicates: several workers may report the same value of workerDefaults. */ -}}
  {{- $errors := splitList "\n" . | uniq -}}
  {{- with $.facts.keptReplicas -}}
    {{- $errors = append $errors . -}}
  {{- end -}}
  {{- fail (printf "invalid values:\n%s" (join "\n" $errors)) -}}
{{- end -}}

{{- define "rabbitmq-workers.checks" -}}
  {{- /* These come first, because a forgotten values file also causes other errors. */}}
  {{- include "rabbitmq-workers.checks.samples" . }}
  {{- if and .Release.IsUpgrade .facts.hasReconciler }}
    {{- include "rabbitmq-workers.checks.forgottenBindings" . }}
  {{- end }}

  {{- if .Values.broker.enabled }}
    {{- include "rabbitmq-workers.checks.forgottenSecrets" . }}
    {{- include "rabbitmq-workers.checks.broker" . }}
    {{- include "rabbitmq-workers.checks.version" . }}
    {{- include "rabbitmq-workers.checks.extraConfig" . }}
    {{- include "rabbitmq-workers.checks.advancedConfig" . }}
    {{- include "rabbitmq-workers.checks.brokerEnv" . }}
    {{- include "rabbitmq-workers.checks.memory" . }}
    {{- include "rabbitmq-workers.checks.disk" . }}

    {{- include "rabbitmq-workers.checks.usernames" . }}
    {{- include "rabbitmq-workers.checks.permissions" . }}
    {{- include "rabbitmq-workers.checks.secrets" . }}
    {{- include "rabbitmq-workers.checks.ignoredPasswords" . }}
    {{- include "rabbitmq-workers.checks.sharedPasswords" . }}
    {{- include "rabbitmq-workers.checks.cookie" . }}
    {{- include "rabbitmq-workers.checks.brokerReferences" . }}

    {{- or (include "rabbitmq-workers.checks.tlsSource" .) (include "rabbitmq-workers.checks.tls" .) }}
    {{- include "rabbitmq-workers.checks.ports" . }}
    {{- include "rabbitmq-workers.checks.serviceType" . }}

    {{- include "rabbitmq-workers.checks.volumes" . }}
    {{- include "rabbitmq-workers.checks.restore" . }}
    {{- include "rabbitmq-workers.checks.nodeNames" . }}
    {{- include "rabbitmq-workers.checks.otherBroker" . }}

    {{- include "rabbitmq-workers.checks.vhosts" . }}
    {{- include "rabbitmq-workers.checks.unusedExternalBroker" . }}
  {{- else }}
    {{- include "rabbitmq-workers.checks.externalBroker" . }}
  {{- end }}

  {{- if .facts.hasReconciler }}
    {{- include "rabbitmq-workers.checks.topologyNames" . }}
    {{- include "rabbitmq-workers.checks.queues" . }}
    {{- include "rabbitmq-workers.checks.arguments" . }}
    {{- include "rabbitmq-workers.checks.bindings" . }}
    {{- include "rabbitmq-workers.checks.deadLetterLoops" . }}
    {{- include "rabbitmq-workers.checks.targets" . }}
  {{- end }}

  {{- include "rabbitmq-workers.checks.units" . }}
  {{- include "rabbitmq-workers.checks.requests" . }}
  {{- include "rabbitmq-workers.checks.workers" . }}
  {{- include "rabbitmq-workers.checks.schedules" . }}
  {{- include "rabbitmq-workers.checks.serviceAccounts" . }}
  {{- include "rabbitmq-workers.checks.codeFiles" . }}
  {{- include "rabbitmq-workers.checks.codeSize" . }}
  {{- include "rabbitmq-workers.checks.packageIndex" . }}

  {{- include "rabbitmq-workers.checks.monitoring" . }}
  {{- include "rabbitmq-workers.checks.networkPolicy" . }}
  {{- include "rabbitmq-workers.checks.dnsPolicy" . }}
{{- end -}}
