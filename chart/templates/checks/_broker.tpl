{{- define "rabbitmq-workers.checks.broker" -}}
{{- /* Helm would adopt it and Kubernetes would still delete it, leaving a release without brokers. */}}
{{- if .facts.terminating }}
- the StatefulSet {{ .facts.broker }} from an earlier release is still being deleted: run `kubectl wait --namespace {{ .Release.Namespace }} --for=delete statefulset/{{ .facts.broker }} --timeout=10m`, then install again
{{- end }}
{{- with .Values.broker }}
{{- $replicas := $.facts.replicas }}
{{- if eq (mod $replicas 2) 0 }}
- broker.replicas is {{ $replicas }}: an even number of brokers tolerates no more failures than {{ sub $replicas 1 }}; use {{ sub $replicas 1 }} or {{ add $replicas 1 }}
{{- end }}
{{- if and (gt $replicas 1) (lt (int .terminationGracePeriodSeconds) 60) }}
- broker.terminationGracePeriodSeconds is {{ int .terminationGracePeriodSeconds }}, with broker.replicas {{ $replicas }}: a clustered broker needs at least 60 seconds to hand over its queues and stop
{{- end }}
{{- if or .extraVolumes .extraVolumeMounts }}
{{- with (include (printf "%s/broker/statefulset.yaml" $.Template.BasePath) $ | fromYaml).spec }}
{{- dict "pod" .template.spec "claims" .volumeClaimTemplates | include "rabbitmq-workers.checks.mounts" | replace "$worker" "broker" }}
{{- end }}
{{- end }}
{{- with .auth }}
{{- if .existingSecret }}
{{- range $key := list "password" "workerPassword" "scalerPassword" "erlangCookie" }}
{{- if get $.Values.broker.auth $key }}
- broker.auth.{{ $key }} is set, but broker.auth.existingSecret provides it: remove one of them
{{- end }}
{{- end }}
{{- else }}
{{- if eq .username .workerUsername }}
- broker.auth.username and broker.auth.workerUsername are both {{ .username | quote }}: give the workers a different username, since they get fewer permissions
{{- end }}
{{- range $key := list "username" "workerUsername" }}
{{- if and $.facts.scaler (eq $.Values.broker.auth.scalerUsername (get $.Values.broker.auth $key)) }}
- broker.auth.scalerUsername is {{ $.Values.broker.auth.scalerUsername }}, and so is broker.auth.{{ $key }}: give KEDA a different username, since it gets read-only access
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.guest" -}}
{{- if not (contains "loopback_users" .Values.broker.extraConfig) }}
{{- $auth := .Values.broker.auth }}
{{- $names := dict
      "broker.auth.username" $auth.username
      "broker.auth.workerUsername" $auth.workerUsername
      "broker.auth.scalerUsername" $auth.scalerUsername }}
{{- range $name, $user := .Values.users }}{{ $_ := set $names (printf "users.%s" $name) ($user.username | default $name) }}{{ end }}
{{- range $path, $name := $names }}
{{- if eq $name "guest" }}
- {{ $path }} is guest, which RabbitMQ only accepts from localhost: choose another name, or set broker.extraConfig to `loopback_users = none`
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* HTTP basic authentication ends the username at the first colon. AMQP doesn't. */}}
{{- define "rabbitmq-workers.checks.managementUsers" -}}
{{- $auth := .Values.broker.auth }}
{{- include "rabbitmq-workers.checks.managementUser" (dict
      "root" . "path" "broker.auth" "values" $auth "field" "username") }}
{{- if .facts.scaler }}
{{- include "rabbitmq-workers.checks.managementUser" (dict
      "root" . "path" "broker.auth" "values" $auth "field" "scalerUsername") }}
{{- end }}
{{- range $name, $user := .Values.users }}
{{- if without ($user.tags | default list) "impersonator" }}
{{- include "rabbitmq-workers.checks.managementUser" (dict
      "root" $ "path" (printf "users.%s" $name) "values" $user "field" "username") }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Usage: dict "root" $ "path" PATH "values" VALUES_AT_PATH "field" (the username's key there and in secretKeys) */}}
{{- define "rabbitmq-workers.checks.managementUser" -}}
{{- $source := printf "%s.%s" .path .field }}
{{- $username := get .values .field }}
{{- if .values.existingSecret }}
{{- $key := dig "secretKeys" .field "username" .values }}
{{- with include "rabbitmq-workers.lookup.secretValue" (dict "root" .root "name" .values.existingSecret "key" $key) }}
{{- $source = printf "the username in %s.existingSecret" $.path }}
{{- $username = . }}
{{- end }}
{{- end }}
{{- if contains ":" $username }}
- {{ $source }} is {{ quote $username }}, but the management API ends a username at the first colon, so this user could not log in: choose a name without one
{{- end }}
{{- end -}}

{{/*
Reports keys that an existing Secret lacks, since pods would hang waiting for them. Needs access to the cluster.
Usage: dict "root" $ "path" "broker.tls" "secret" NAME "needed" KEYS ["values" VALUES_AT_PATH] ["field" "existingClientSecret"]
With `values`, KEYS are those of its secretKeys.
*/}}
{{- define "rabbitmq-workers.checks.secretKeys" -}}
{{- with and .secret (include "rabbitmq-workers.lookup.secret" (dict "root" .root "name" .secret) | fromJson) }}
{{- $present := .data | default dict }}
{{- $names := dig "values" "secretKeys" dict $ }}
{{- /* Never offer a key that has another purpose, such as the password for the cookie. */}}
{{- $unused := keys $present | sortAlpha }}
{{- range $names }}{{ $unused = without $unused . }}{{ end }}

{{- range $key := $.needed }}
{{- $name := dig $key $key $names }}
{{- if and $name (not (hasKey $present $name)) }}
- {{ $.path }}.{{ $.field | default "existingSecret" }} is {{ $.secret }}, which has no key {{ $name }}: add it
{{- if regexMatch "Password|Cookie" $key }}, with 32 random letters and digits{{ end }}
{{- if and $names $unused }}, or set {{ $.path }}.secretKeys.{{ $key }} if it has another name there ({{ join ", " $unused }}){{ end }}
{{- if eq $key "ca" }}. For a publicly trusted CA, set {{ $.path }}.secretKeys.ca to ""{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.existingSecret" -}}
{{- $auth := .Values.broker.auth }}
{{- with $auth.existingSecret }}
{{- $needed := list "password" "workerPassword" "erlangCookie" }}
{{- if $.facts.scaler }}{{ $needed = concat $needed (list "scalerUsername" "scalerPassword") }}{{ end }}
{{- include "rabbitmq-workers.checks.secretKeys" (dict
      "root" $ "path" "broker.auth" "secret" . "values" $auth "needed" $needed) }}
{{- end }}
{{- range $name, $user := .Values.users }}
{{- $keys := merge (dict) (.secretKeys | default dict) (dict "username" "username" "password" "password" "url" "connection_string") }}
{{- include "rabbitmq-workers.checks.secretKeys" (dict
      "root" $ "path" (print "users." $name) "secret" .existingSecret "values" (dict "secretKeys" $keys) "needed" (list "password")) }}
{{- end }}
{{- with .Values.broker.definitions }}
{{- include "rabbitmq-workers.checks.secretKeys" (dict "root" $ "path" "broker.definitions" "secret" .existingSecret "needed" (list .secretKey)) }}
{{- end }}
{{- if .facts.liveStatefulSet }}{{ include "rabbitmq-workers.checks.liveCookie" . }}{{ end }}
{{- end -}}

{{/* Brokers restart one at a time, and the rest would reject one with a new cookie. */}}
{{- define "rabbitmq-workers.checks.liveCookie" -}}
{{- $auth := .Values.broker.auth }}
{{- $live := dict "root" . "name" .facts.broker "key" "erlang-cookie" }}
{{- range dig "spec" "template" "spec" "volumes" list .facts.liveStatefulSet }}
{{- if eq .name "secrets" }}{{ $live = dict "root" $ "name" .secret.secretName "key" (first .secret.items).key }}{{ end }}
{{- end }}
{{- $liveCookie := include "rabbitmq-workers.lookup.secretValue" $live }}
{{- $named := dict "root" . "name" $auth.existingSecret "key" $auth.secretKeys.erlangCookie }}
{{- $secret := and $auth.existingSecret (include "rabbitmq-workers.lookup.secret" $named | fromJson) | default dict }}
{{- $cookie := dig "data" $named.key "" $secret | b64dec }}
{{- $annotations := dig "metadata" "annotations" dict $secret }}
{{- $isOurs := and (eq $auth.existingSecret .facts.broker) (eq (get $annotations "meta.helm.sh/release-name") .Release.Name) }}
{{- /* Whatever creates a Secret, such as an ExternalSecret, has its name in some field. */}}
{{- $extraObjects := include (print .Template.BasePath "/extra-objects.yaml") . }}
{{- $isInExtraObjects := regexMatch (printf `[nN]ame: ["']?%s([^\w.-]|$)` (regexQuoteMeta $auth.existingSecret)) $extraObjects }}
{{- if not $liveCookie }}
{{- /* This upgrade may correct the name of a missing Secret. */}}
{{- else if and $auth.existingSecret (not $secret) (not $isInExtraObjects) }}
- broker.auth.existingSecret is {{ $auth.existingSecret }}, but there is no such Secret, so a broker would stop. Correct the name, or first create that Secret with the cookie in {{ $live.name }}
{{- else if and $isOurs (ne (get $annotations "helm.sh/resource-policy") "keep") }}
- broker.auth.existingSecret is {{ .facts.broker }}, the Secret that the chart generated, which Helm would now delete. Keep it with `kubectl annotate secret --namespace {{ .Release.Namespace }} {{ .facts.broker }} helm.sh/resource-policy=keep`, and upgrade again
{{- else if le (int (dig "spec" "replicas" 0 .facts.liveStatefulSet)) 1 }}
{{- /* One broker can change its cookie. */}}
{{- else if and $cookie (ne $cookie $liveCookie) }}
- broker.auth.existingSecret is {{ $auth.existingSecret }}, whose cookie differs from the running brokers', so a restarted broker could not rejoin. Copy the cookie from the Secret {{ $live.name }}, or {{ include "rabbitmq-workers.stopBrokers" . }}
{{- else if not (or $auth.existingSecret $auth.erlangCookie (eq $live.name .facts.broker)) }}
- broker.auth.existingSecret is empty, but the running brokers have their cookie from the Secret {{ $live.name }}: with a generated one, a restarted broker could not rejoin. Set it to {{ $live.name }}, or set broker.auth.erlangCookie to that cookie
{{- else if and $auth.erlangCookie (ne $auth.erlangCookie $liveCookie) }}
- broker.auth.erlangCookie differs from the running brokers' cookie, so a restarted broker could not rejoin. Remove the value, or {{ include "rabbitmq-workers.stopBrokers" . }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.memory" -}}
{{- $watermark := .facts.memory.watermark -}}
{{- $limit := .facts.memory.limit -}}
{{- $smallestVolume := div (mul 3 .facts.memory.freeDisk) 2 -}}
{{- with .Values.broker }}
{{- $isSized := and .persistence.enabled (not .persistence.existingClaim) }}
{{- if and .extraConfig $isSized }}
{{- $free := regexFind "(?m)^\\s*disk_free_limit\\.absolute\\s*=\\s*\\S+" .extraConfig | trim }}
{{- $freeBytes := regexFind "\\S+$" $free | trimSuffix "B" | include "rabbitmq-workers.bytes" | int64 }}
{{- if ge $freeBytes (include "rabbitmq-workers.bytes" .persistence.size | int64) }}
- broker.extraConfig has {{ $free }}, not below broker.persistence.size, {{ .persistence.size }}: the broker would always block publishers; lower the limit or use a larger volume
{{- end }}
{{- end }}
{{- $given := dig "limits" "memory" nil $.facts.resources.broker }}
{{- $idleBytes := include "rabbitmq-workers.bytes" "64Mi" | int64 }}
{{- if and $given (not (include "rabbitmq-workers.isQuantity" $given)) }}
{{- /* Already reported as an invalid quantity. */}}
{{- else if and $watermark (lt (int64 $watermark) $idleBytes) }}
{{- $percent := regexFind "^[1-9][0-9]$" .memoryWatermark | default "60" }}
- broker.memoryWatermark is {{ .memoryWatermark }}, which is {{ $watermark }} bytes, but an idle broker uses over 64Mi: the broker would accept no messages; use a value such as {{ $percent }}%
{{- if hasSuffix "%" .memoryWatermark }}, and check the unit of broker.resources.limits.memory, {{ include "rabbitmq-workers.text" $given }}{{ end }}
{{- else if not $watermark }}
- broker.memoryWatermark is {{ .memoryWatermark }} of broker.resources.limits.memory, which is {{ $given | default "not set" }}: set the limit, or the watermark itself, to a quantity such as 2Gi
{{- else if and $limit (ge (int64 $watermark) (int64 $limit)) }}
- broker.memoryWatermark is {{ .memoryWatermark }}, not below broker.resources.limits.memory, {{ include "rabbitmq-workers.text" $given }}: the broker would run out of memory before it blocks publishers; lower the watermark or raise the limit
{{- else if and $isSized (lt (include "rabbitmq-workers.bytes" .persistence.size | int64) $smallestVolume) }}
- broker.persistence.size is {{ .persistence.size }}, but the broker blocks publishers unless {{ $.facts.memory.freeDisk }} bytes stay free: use at least {{ divf $smallestVolume 1048576 | ceil }}Mi, or lower broker.memoryWatermark or broker.resources.limits.memory
{{- end }}
{{- end }}
{{- end -}}

{{- define "rabbitmq-workers.checks.placement" -}}
{{- with .Values.broker }}
{{- $away := .podDisruptionBudget.maxUnavailable }}
{{- $spare := div (sub $.facts.replicas 1) 2 }}
{{- if and .podDisruptionBudget.enabled (gt $spare 0) (gt (int64 $away) $spare) }}
- broker.podDisruptionBudget.maxUnavailable is {{ $away }}, but with broker.replicas {{ $.facts.replicas }} queues lose their quorum if more than {{ $spare }} can be down: use at most {{ $spare }}
{{- end }}
{{- if .persistence.existingClaim }}
{{- if gt $.facts.replicas 1 }}
- broker.persistence.existingClaim is set, but broker.replicas is {{ $.facts.replicas }}: brokers cannot share a volume; run one broker, or unset existingClaim
{{- end }}
{{- if not .persistence.enabled }}
- broker.persistence.existingClaim is set, but broker.persistence.enabled is false: enable persistence, or unset existingClaim
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
