{{- define "rabbitmq-workers.faults.broker" -}}
{{- /* Helm would take it over, and Kubernetes remove it none the less: a release without brokers. */}}
{{- if .facts.leaving }}
- the StatefulSet {{ .facts.broker }} of an earlier release is still being deleted: install once `kubectl wait --namespace {{ .Release.Namespace }} --for=delete statefulset/{{ .facts.broker }} --timeout=10m` has ended
{{- end }}
{{- with .Values.broker }}
{{- $replicas := int .replicas }}
{{- if eq (mod $replicas 2) 0 }}
- broker.replicas is {{ $replicas }}: an even number of brokers tolerates no more failures than {{ sub $replicas 1 }}, and half of them can never decide; use {{ sub $replicas 1 }} or {{ add $replicas 1 }}
{{- end }}
{{- if and (gt $replicas 1) (lt (int .terminationGracePeriodSeconds) 60) }}
- broker.terminationGracePeriodSeconds is {{ int .terminationGracePeriodSeconds }}, with broker.replicas {{ $replicas }}: to wait for the others, hand over and stop takes at least 60
{{- end }}
{{- if or .extraVolumes .extraVolumeMounts }}
{{- with (include (printf "%s/broker/statefulset.yaml" $.Template.BasePath) $ | fromYaml).spec }}
{{- dict "pod" .template.spec "claims" .volumeClaimTemplates | include "rabbitmq-workers.faults.twice" | replace "$worker" "broker" }}
{{- end }}
{{- end }}
{{- with .auth }}
{{- if .existingSecret }}
{{- range $key := list "password" "workerPassword" "erlangCookie" }}
{{- if get $.Values.broker.auth $key }}
- broker.auth.{{ $key }} is set, and so is broker.auth.existingSecret, which it should come from: remove one of the two
{{- end }}
{{- end }}
{{- else }}
{{- if eq .username .workerUsername }}
- broker.auth.username and broker.auth.workerUsername are both {{ .username | quote }}: the workers' user must be another, with fewer rights
{{- end }}
{{- range $key := $.facts.scaler | ternary (list "username" "workerUsername") list }}
{{- if eq $.Values.broker.auth.scalerUsername (get $.Values.broker.auth $key) }}
- broker.auth.scalerUsername is {{ $.Values.broker.auth.scalerUsername }}, and so is broker.auth.{{ $key }}: KEDA's user must be another, who may only look
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.faults.guest" -}}
{{- if not (contains "loopback_users" .Values.broker.extraConfig) }}
{{- $auth := .Values.broker.auth }}
{{- $names := dict
      "broker.auth.username" $auth.username
      "broker.auth.workerUsername" $auth.workerUsername
      "broker.auth.scalerUsername" $auth.scalerUsername }}
{{- range $name, $user := .Values.users }}{{ $_ := set $names (printf "users.%s" $name) ($user.username | default $name) }}{{ end }}
{{- range $path, $name := $names }}
{{- if eq $name "guest" }}
- {{ $path }} is guest, whom RabbitMQ lets in from its own host alone: choose another name, or set broker.extraConfig to `loopback_users = none`
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
Keys that a Secret has not got, as far as Helm can ask: pods would wait for them without a word.
Usage: dict "root" $ "path" "broker.tls" "values" MAP, those there "secret" NAME "needed" LIST, of the keys of secretKeys
*/}}
{{- define "rabbitmq-workers.faults.secretKeys" -}}
{{- $path := .path -}}
{{- $secret := .secret -}}
{{- $keys := .values.secretKeys -}}
{{- $needed := .needed -}}
{{- with $present := and $secret (lookup "v1" "Secret" .root.Release.Namespace $secret).data }}
{{- range $key := $needed }}
{{- $name := get $keys $key }}
{{- if and $name (not (hasKey $present $name)) }}
- {{ $path }}.existingSecret is {{ $secret }}, which has no key {{ $name }}: add it, or set {{ $path }}.secretKeys.{{ $key }} to one of {{ keys $present | sortAlpha | join ", " }}{{ if eq $key "ca" }}, or to nothing where every system trusts the authority{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.faults.existingSecret" -}}
{{- $auth := .Values.broker.auth }}
{{- if and $auth.externalSecret.key (not (and $auth.existingSecret $auth.externalSecret.storeRef.name)) }}
- broker.auth.externalSecret.key is set, and {{ empty $auth.existingSecret | ternary "broker.auth.existingSecret does not say what the Secret is to be called" "broker.auth.externalSecret.storeRef.name does not say which store has it" }}
{{- end }}
{{- with $auth.existingSecret }}
{{- $needed := list "password" "erlangCookie" }}
{{- range $.facts.workers }}{{ if not .values.existingSecret }}{{ $needed = append $needed "workerPassword" }}{{ end }}{{ end }}
{{- if $.facts.scaler }}{{ $needed = concat $needed (list "scalerUsername" "scalerPassword") }}{{ end }}
{{- include "rabbitmq-workers.faults.secretKeys" (dict
      "root" $ "path" "broker.auth" "secret" . "values" $auth "needed" (uniq $needed)) }}
{{- end }}
{{- /* Brokers restart one by one, and one with another cookie is let in by none. */}}
{{- if and $auth.erlangCookie (gt (int (dig "spec" "replicas" 0 .facts.present)) 1) }}
{{- $present := (lookup "v1" "Secret" .Release.Namespace .facts.broker).data | default dict }}
{{- if ne (get $present "erlang-cookie" | b64dec) $auth.erlangCookie }}
- broker.auth.erlangCookie is another than that of the brokers that run, which would not let in one that restarts with it. Leave it out, or stop them all with `kubectl scale statefulset --namespace {{ .Release.Namespace }} {{ .facts.broker }} --replicas=0` and upgrade then
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.faults.memory" -}}
{{- $watermark := .facts.memory.watermark -}}
{{- $limit := .facts.memory.limit -}}
{{- with .Values.broker }}
{{- if and .extraConfig .persistence.enabled }}
{{- $free := regexFind "(?m)^\\s*disk_free_limit\\.absolute\\s*=\\s*\\S+" .extraConfig | trim }}
{{- $freeBytes := regexFind "\\S+$" $free | trimSuffix "B" | include "rabbitmq-workers.bytes" | int64 }}
{{- if ge $freeBytes (include "rabbitmq-workers.bytes" .persistence.size | int64) }}
- broker.extraConfig has {{ $free }}, not below broker.persistence.size, {{ .persistence.size }}: the broker takes no message while less than that is free
{{- end }}
{{- end }}
{{- $given := dig "limits" "memory" nil .resources }}
{{- if eq $watermark "0" }}
- broker.memoryWatermark is {{ .memoryWatermark }}: above nothing at all the broker would take no message
{{- else if and $given (not (include "rabbitmq-workers.isQuantity" $given)) }}
{{- /* That it is none is told already. */}}
{{- else if not $watermark }}
- broker.memoryWatermark is {{ .memoryWatermark }} of broker.resources.limits.memory, which is {{ $given | default "not set" }}: set a whole quantity such as 2Gi, or give the watermark itself as one
{{- else if and $limit (ge (int64 $watermark) (int64 $limit)) }}
- broker.memoryWatermark is {{ .memoryWatermark }}, not below broker.resources.limits.memory, {{ include "rabbitmq-workers.text" $given }}: the broker would be killed before it slows its publishers down
{{- else if and .persistence.enabled (lt (include "rabbitmq-workers.bytes" .persistence.size | int64) (mul 2 (int64 $watermark))) }}
- broker.persistence.size is {{ .persistence.size }}, less than twice the memory watermark of {{ $watermark }} bytes (broker.memoryWatermark {{ .memoryWatermark }}{{ with $given }}, broker.resources.limits.memory {{ include "rabbitmq-workers.text" . }}{{ end }}): the broker takes no message while less than the watermark is free
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.faults.placement" -}}
{{- with .Values.broker }}
{{- $away := .podDisruptionBudget.maxUnavailable }}
{{- $spare := div (sub .replicas 1) 2 }}
{{- if and .podDisruptionBudget.enabled (gt $spare 0) (gt (int64 $away) $spare) }}
- broker.podDisruptionBudget.maxUnavailable is {{ $away }}, and of broker.replicas {{ .replicas }} only {{ $spare }} can be spared: without most of its members a queue stands still
{{- end }}
{{- if .persistence.existingClaim }}
{{- if gt (int .replicas) 1 }}
- broker.persistence.existingClaim is one volume, and broker.replicas is {{ .replicas }}: brokers cannot share one
{{- end }}
{{- if not .persistence.enabled }}
- broker.persistence.existingClaim is set, and broker.persistence.enabled is false: it would not be used
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Brokers that go stay members: of five with three gone there is no majority, whatever became of their pods. */}}
{{- define "rabbitmq-workers.faults.scaleDown" -}}
{{- $name := .facts.broker -}}
{{- $present := int (dig "spec" "replicas" 0 .facts.present) -}}
{{- $replicas := int .Values.broker.replicas -}}
{{- if and (lt $replicas $present) (not .Values.broker.allowScaleDown) }}
{{- $going := list -}}
{{- range $ordinal := untilStep (sub $present 1 | int) (sub $replicas 1 | int) -1 }}{{ $going = append $going (printf "%s-%d" $name $ordinal) }}{{ end }}
{{- $node := printf "rabbit@BROKER.%s-nodes.%s.svc.%s" $name .Release.Namespace .Values.clusterDomain }}
- broker.replicas is {{ $replicas }}, and there are {{ $present }} brokers: {{ join ", " $going }} would go and still count as members of queues and cluster, which lose their majority. For each BROKER of these, one after the other, run `kubectl exec {{ $name }}-0 -- rabbitmq-queues shrink {{ $node }}`, `kubectl exec BROKER -- rabbitmqctl stop_app` and `kubectl exec {{ $name }}-0 -- rabbitmqctl forget_cluster_node {{ $node }}`; upgrade with broker.allowScaleDown true; then delete the claim data-BROKER of each, whose data nobody may join with again
{{- end }}
{{- end -}}
