{{/*
Reports reserved and duplicate usernames. Two users with one name would overwrite each other's
password and permissions.
*/}}
{{- define "rabbitmq-workers.checks.usernames" -}}
  {{- $auth := .Values.broker.auth }}
  {{- $usernames := dict "broker.auth.username" $auth.username "broker.auth.workerUsername" $auth.workerUsername }}
  {{- if .facts.scaler }}
    {{- $_ := set $usernames "broker.auth.scalerUsername" $auth.scalerUsername }}
  {{- end }}
  {{- range $key, $user := .Values.users }}
    {{- $_ := set $usernames (print "users." $key) ($user.username | default $key) }}
    {{- if has $key (list "administrator" "worker" "scaler") }}
      - users.{{ $key }} is reserved for a user in broker.auth: choose another name
    {{- end }}
  {{- end }}

  {{- $taken := dict }}
  {{- range $path, $name := $usernames }}
    {{- if and (eq $name "guest") (not (contains "loopback_users" $.Values.broker.extraConfig)) }}
      - {{ $path }} is guest, which RabbitMQ only accepts from localhost. Choose another name. If
        your clients need this one, add `loopback_users = none` to broker.extraConfig, which lets
        guest log in from anywhere
    {{- end }}

    {{- /* Skip a user whose name may come from an existing Secret: it may differ from $name. */}}
    {{- $credentials := dig (trimPrefix "users." $path) (pick $auth "existingSecret") $.Values.users }}
    {{- if or $credentials.username (not $credentials.existingSecret) }}
      {{- with get $taken $name }}
        - {{ $path }} has the name {{ quote $name }}, which {{ . }} already uses: choose another name
      {{- end }}
      {{- $_ := set $taken $name $path }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Checks the existing Secrets of broker.auth, `users` and broker.definitions. */}}
{{- define "rabbitmq-workers.checks.secrets" -}}
  {{- $auth := .Values.broker.auth }}
  {{- with $auth.existingSecret }}
    {{- $needed := list "password" "workerPassword" "erlangCookie" }}
    {{- if $.facts.scaler }}
      {{- $needed = concat $needed (list "scalerUsername" "scalerPassword") }}
    {{- end }}
    {{- include "rabbitmq-workers.checks.existingSecret" (dict
          "root" $
          "path" "broker.auth"
          "values" $auth
          "generated" $.facts.broker
          "needed" $needed) }}

    {{- range $key := pick $auth.secretKeys "username" "scalerUsername" }}
      {{- $reference := dict "root" $ "name" $auth.existingSecret "key" $key }}
      {{- $username := include "rabbitmq-workers.lookup.secretValue" $reference }}
      {{- if contains ":" $username }}
        - the {{ $key }} in broker.auth.existingSecret is {{ quote $username }}, but the management
          API ends a username at the first colon: choose a name without one
      {{- end }}
    {{- end }}
  {{- end }}

  {{- $defaultKeys := dict "username" "username" "password" "password" "url" "connection_string" }}
  {{- range $name, $user := .Values.users }}
    {{- $keys := merge (dict) (.secretKeys | default dict) $defaultKeys }}
    {{- include "rabbitmq-workers.checks.existingSecret" (dict
          "root" $
          "path" (print "users." $name)
          "values" (dict "existingSecret" .existingSecret "secretKeys" $keys)
          "generated" (printf "%s-user-%s" $.facts.broker $name)
          "needed" (list "password")) }}
  {{- end }}

  {{- include "rabbitmq-workers.checks.existingSecret" (dict
        "root" .
        "path" "broker.definitions"
        "values" .Values.broker.definitions
        "needed" (list .Values.broker.definitions.secretKey)) }}
{{- end -}}

{{/*
Reports an upgrade that would generate the passwords or the certificate that an existing Secret
provides now. A missing Secret doesn't count, so that a mistyped name can be removed.
*/}}
{{- define "rabbitmq-workers.checks.forgottenSecrets" -}}
  {{- $generated := include "rabbitmq-workers.generatedCredentials" . | fromJsonArray }}
  {{- $replaced := dict }}

  {{- range .facts.liveDesired.users }}
    {{- $path := eq .role "administrator" | ternary "broker.auth" .path }}
    {{- $isGenerated := has (print $path ".existingSecret") $generated }}
    {{- if and $isGenerated (ne .secret (get $.facts.users .role).credentials.secret) }}
      {{- $_ := set $replaced $path .secret }}
    {{- end }}
  {{- end }}

  {{- range (.facts.liveBrokers.podSpec).volumes }}
    {{- if and $.facts.ca (eq .name "tls") (ne .secret.secretName $.facts.tls.server) }}
      {{- $_ := set $replaced "broker.tls" .secret.secretName }}
    {{- end }}
  {{- end }}

  {{- range $path, $name := $replaced }}
    {{- $secret := lookup "v1" "Secret" $.Release.Namespace $name }}
    {{- if and $secret (not (dig "metadata" "annotations" "rabbitmq-workers/retired" "" $secret)) }}
      - {{ $path }}.existingSecret was {{ $name }}, but these values would replace that Secret with a
        generated one, which your clients don't know. A values file is probably missing. Pass all your
        values. To leave the Secret on purpose, first run
        `kubectl annotate secret --namespace {{ $.Release.Namespace }} {{ $name }} rabbitmq-workers/retired=true`
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Reports a password or cookie that would be ignored, because an existing Secret provides it. */}}
{{- define "rabbitmq-workers.checks.ignoredPasswords" -}}
  {{- $sections := dict "broker.auth" .Values.broker.auth }}
  {{- range $name, $user := .Values.users }}
    {{- $_ := set $sections (print "users." $name) $user }}
  {{- end }}

  {{- range $path, $section := $sections }}
    {{- range $key, $value := pick $section "password" "workerPassword" "scalerPassword" "erlangCookie" }}
      {{- if and $value $section.existingSecret }}
        - {{ $path }}.{{ $key }} and {{ $path }}.existingSecret are both set, but only the Secret
          would count. Put the value into the Secret {{ $section.existingSecret }} if it isn't there
          yet, and remove {{ $path }}.{{ $key }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Reports a user whose password would also give administrator access. */}}
{{- define "rabbitmq-workers.checks.sharedPasswords" -}}
  {{- $auth := .facts.auth }}
  {{- $privileged := dict
        $auth.keys.erlangCookie "the Erlang cookie, which gives administrator access"
        $auth.keys.password "the administrator's password" }}

  {{- range $name, $_ := .Values.users }}
    {{- $own := (get $.facts.users $name).credentials }}
    {{- with and (eq $own.secret $auth.secret) (get $privileged $own.passwordKey) }}
      - users.{{ $name }} would get {{ . }}, because it reads the key {{ $own.passwordKey }} of the
        Secret {{ $own.secret }}. Create a separate Secret for this user, and set
        users.{{ $name }}.existingSecret to its name
    {{- end }}
  {{- end }}

  {{- /* With both of the administrator's keys, the workers connect as the administrator on purpose. */}}
  {{- $administrator := .facts.users.administrator.credentials }}
  {{- range $role, $user := pick .facts.users "worker" "scaler" }}
    {{- $key := $user.credentials.passwordKey }}
    {{- if and (hasKey $privileged $key) (not (deepEqual $user.credentials $administrator)) }}
      - broker.auth.secretKeys.{{ $role }}Password is {{ $key }}, so the {{ $role }} user would get
        {{ get $privileged $key }}. Add a key with another password to the Secret {{ $auth.secret }},
        and name that key instead
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports an existing Secret that Helm would delete, or that lacks keys, since pods would hang waiting
for it. Needs access to the cluster. `generated` names the Secret that the chart stops generating
once this value is set. If the values have `secretKeys`, that translates each of KEYS to the key's
name in the Secret.
Usage: dict "root" $ "path" "broker.tls" "values" VALUES_AT_PATH "needed" KEYS
            ["generated" NAME] ["field" "existingClientSecret"]
*/}}
{{- define "rabbitmq-workers.checks.existingSecret" -}}
  {{- $field := .field | default "existingSecret" }}
  {{- $secret := get .values $field }}
  {{- with and $secret (lookup "v1" "Secret" .root.Release.Namespace $secret) }}
    {{- $annotations := .metadata.annotations | default dict }}
    {{- $isInRelease := eq (get $annotations "meta.helm.sh/release-name") $.root.Release.Name }}
    {{- $isKept := eq (get $annotations "helm.sh/resource-policy") "keep" }}
    {{- /* A Secret from extraObjects or from a parent chart is in the release too, but lacks our label. */}}
    {{- $isOurs := dig "labels" "app.kubernetes.io/name" "" .metadata | eq (include "rabbitmq-workers.name" $.root) }}
    {{- if and (eq $secret (get $ "generated")) $isInRelease $isOurs (not $isKept) }}
      - {{ $.path }}.{{ $field }} is {{ $secret }}, the Secret that the chart generated, which Helm would
        now delete. To keep it, see docs/operations/runbooks.md#keep-the-generated-secret
    {{- end }}

    {{- $present := .data | default dict }}
    {{- $names := dig "values" "secretKeys" dict $ }}

    {{- /*
    Suggest only keys that nothing else uses, so that the error never offers the password as the
    cookie.
    */}}
    {{- $unused := keys $present | sortAlpha }}
    {{- range $names }}
      {{- $unused = without $unused . }}
    {{- end }}

    {{- range $key := $.needed }}
      {{- $name := dig $key $key $names }}
      {{- if and $name (not (hasKey $present $name)) }}
        - {{ $.path }}.{{ $field }} is {{ $secret }}, which has no key {{ $name }}: add it
        {{- if regexMatch "Password|Cookie" $key -}}
          , with 32 random letters and digits
        {{- end }}
        {{- if and $names $unused -}}
          , or set {{ $.path }}.secretKeys.{{ $key }} if it has another name there ({{ join ", " $unused }})
        {{- end }}
        {{- if has $name (list "connection_string" "MQ_URL") -}}
          . It holds the whole URL, as in amqp://USER:PASSWORD@HOST:5672/VHOST, with the password
          percent-encoded
        {{- end }}
        {{- if eq $key "ca" -}}
          . For a publicly trusted CA, set {{ $.path }}.secretKeys.ca to ""
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/*
Reports an upgrade that would change or lose the Erlang cookie. The running brokers would reject a
new or restarted broker that has another cookie.
*/}}
{{- define "rabbitmq-workers.checks.cookie" -}}
  {{- $auth := .Values.broker.auth }}
  {{- $live := dict }}
  {{- range (.facts.liveBrokers.podSpec).volumes }}
    {{- if eq .name "secrets" }}
      {{- $live = dict "root" $ "name" .secret.secretName "key" (first .secret.items).key }}
    {{- end }}
  {{- end }}
  {{- $liveCookie := and $live (include "rabbitmq-workers.lookup.secretValue" $live) }}

  {{- $secret := dict }}
  {{- with $auth.existingSecret }}
    {{- $secret = lookup "v1" "Secret" $.Release.Namespace . }}
  {{- end }}
  {{- $cookie := dig "data" $auth.secretKeys.erlangCookie "" $secret | b64dec }}
  {{- $howToChange := include "rabbitmq-workers.checks.changeAllBrokers" . }}

  {{- if not $liveCookie }}
    {{- /* Nothing to report: no brokers run, or this upgrade corrects a missing Secret's name. */}}
  {{- else if and $auth.existingSecret (not $secret) }}
    {{- if not (include "rabbitmq-workers.isInExtraObjects" (dict "root" . "name" $auth.existingSecret)) }}
      - broker.auth.existingSecret is {{ $auth.existingSecret }}, but there is no such Secret, so a
        broker would stop. Correct the name, or first create that Secret with the cookie in
        {{ $live.name }}. If a parent chart creates the Secret, don't create it by hand. Add it in
        an upgrade of its own, and name it here in the next upgrade
    {{- end }}
  {{- else if not .facts.liveBrokers.havePeers }}
    {{- /* The cookie may change, because no other broker would reject it. */}}
  {{- else if and $cookie (ne $cookie $liveCookie) }}
    - broker.auth.existingSecret is {{ $auth.existingSecret }}, whose cookie differs from the
      running brokers', so a new or restarted broker could not join. Copy the cookie from the Secret
      {{ $live.name }}, or {{ $howToChange }}
  {{- else if not (or $auth.existingSecret $auth.erlangCookie (eq $live.name .facts.broker)) }}
    - broker.auth.existingSecret is empty, but the running brokers have their cookie from the Secret
      {{ $live.name }}: with a generated one, a new or restarted broker could not join. Set it to
      {{ $live.name }}, or set broker.auth.erlangCookie to that cookie. To change the cookie, {{ $howToChange }}
  {{- else if and $auth.erlangCookie (ne $auth.erlangCookie $liveCookie) }}
    - broker.auth.erlangCookie differs from the running brokers' cookie, so a new or restarted
      broker could not join. Remove the value, or {{ $howToChange }}
  {{- end }}
{{- end -}}

{{/* Checks the `user` or `existingSecret` with which a worker connects. Usage: SCOPE */}}
{{- define "rabbitmq-workers.checks.workerCredentials" -}}
  {{- $users := .root.Values.users }}
  {{- with and .root.facts.hasReconciler .componentValues.user }}
    {{- if and $.root.Values.broker.enabled $.componentValues.existingSecret }}
      - {{ $.path }}.user and {{ $.path }}.existingSecret are both set, and each provides the
        worker's credentials. Remove one of them. If the Secret holds other variables, list it in
        {{ $.path }}.envFrom
    {{- else if not (hasKey $users .) }}
      - {{ $.path }}.user is {{ . }}, which is not a key of users: add users.{{ . }}
      {{- with keys $users -}}
        , or use one of {{ sortAlpha . | join ", " }}
      {{- end }}
    {{- end }}
  {{- end }}

  {{- $mayHaveOtherUrl := or .componentValues.env.MQ_URL .componentValues.env.MQ_SECRETS_DIR .componentValues.envFrom }}
  {{- include "rabbitmq-workers.checks.existingSecret" (dict
        "root" .root
        "path" .path
        "values" .componentValues
        "generated" (include "rabbitmq-workers.componentName" .)
        "needed" (empty $mayHaveOtherUrl | ternary (list "MQ_URL") list)) }}
{{- end -}}

{{/*
Reports an MQ_URL in a worker's env or envFrom that competes with the URL from the chart. If Helm
can't read the source of envFrom, `workers` reports the conflict when it starts.
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.checks.secondUrl" -}}
  {{- $env := .componentValues.env }}
  {{- if or .componentValues.existingSecret (hasKey $env "MQ_SECRETS_DIR") }}
    {{- /* Nothing to report: the worker doesn't use the chart's URL. */}}
  {{- else if $env.MQ_URL }}
    - {{ $.path }}.env.MQ_URL is set, but the chart provides the broker's URL: remove it. To use
      your own, name a Secret with the key MQ_URL in {{ $.path }}.existingSecret
  {{- else if and .componentValues.envFrom (not (hasKey $env "MQ_URL")) }}
    {{- $chartUrl := .connection.url }}
    {{- with and (not $chartUrl) .connection.urlFrom }}
      {{- $chartUrl = include "rabbitmq-workers.lookup.secretValue" (dict "root" $.root "name" .secret "key" .key) }}
    {{- end }}
    {{- $chartAddress := $chartUrl | default "" | splitList "@" | last | trimSuffix "/" }}

    {{- range .componentValues.envFrom }}
      {{- $otherUrl := include "rabbitmq-workers.lookup.variable" (dict "root" $.root "source" . "name" "MQ_URL") }}
      {{- $otherAddress := splitList "@" $otherUrl | last | trimSuffix "/" }}
      {{- if and $chartUrl $otherUrl (ne $chartAddress $otherAddress) }}
        - {{ $.path }}.envFrom has {{ (or .secretRef .configMapRef).name }}, whose MQ_URL has
          another address than the chart's. To use that address, name a Secret with the key MQ_URL
          in {{ $.path }}.existingSecret. To ignore it, set {{ $.path }}.env.MQ_URL to ""
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}

{{/* Reports a permission that RabbitMQ would refuse with pattern_too_long, after the pods have changed. */}}
{{- define "rabbitmq-workers.checks.permissions" -}}
  {{- range $role, $vhosts := .facts.permissions }}
    {{- range $vhost, $patterns := $vhosts }}
      {{- range $permission, $pattern := $patterns }}
        {{- if gt (len $pattern) 1024 }}
          {{- $isShared := eq $role "worker" }}
          - {{ $isShared | ternary "the workers' shared user" (print "users." $role) }} needs a
            {{ $permission }} permission of {{ len $pattern }} bytes to name its queues and
            exchanges, but RabbitMQ allows 1024. Give each worker its own `user`. If that isn't
            enough, put a short pattern, such as ^orders\., in
            users.{{ $isShared | ternary "NAME" $role }}.permissions.{{ $vhost }}.{{ $permission }}.
            The user gets that permission for every name that matches. See
            docs/guides/chart/resources.md#many-queues
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end -}}
