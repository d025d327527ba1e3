{{/*
Prints every user of the release's broker as JSON, by its role or its key in `users`. Usage: root
  tags, permissions       permissions are by virtual host; the reconciler adds what the workers need
  login                   {secret, usernameKey, passwordKey}: where pods read its credentials
  username                its name, unless an existing Secret has another
  password                only if the chart makes that Secret: the given one, or the live one, or a new one
*/}}
{{- define "rabbitmq-workers.users" -}}
{{- $auth := .Values.broker.auth -}}
{{- $secret := .facts.auth.secret -}}
{{- $keys := .facts.auth.keys -}}
{{- $everywhere := dict -}}
{{- range prepend .Values.vhosts "/" }}{{ $_ := set $everywhere . (dict "configure" ".*" "write" ".*" "read" ".*") }}{{ end -}}
{{- $watched := dict "/" dict -}}
{{- range $vhost := .facts.queueVhosts }}{{ $_ := set $watched $vhost dict }}{{ end -}}

{{- $users := dict
      "administrator" (dict "username" $auth.username "password" $auth.password
        "tags" (list "administrator") "permissions" $everywhere
        "login" (dict "secret" $secret "usernameKey" $keys.username "passwordKey" $keys.password))
      "worker" (dict "username" $auth.workerUsername "password" $auth.workerPassword
        "login" (dict "secret" $secret "usernameKey" $keys.workerUsername "passwordKey" $keys.workerPassword))
      "scaler" (dict "username" $auth.scalerUsername "password" $auth.scalerPassword
        "tags" (list "monitoring") "permissions" $watched
        "login" (dict "secret" $secret "usernameKey" $keys.scalerUsername "passwordKey" $keys.scalerPassword)) -}}
{{- if not .facts.scaler }}{{ $_ := unset $users "scaler" }}{{ end -}}
{{- range $users }}{{ $_ := set . "existingSecret" $auth.existingSecret }}{{ end -}}

{{- range $name, $user := .Values.users -}}
{{- $keys := and .existingSecret .secretKeys | default dict -}}
{{- $login := dict
      "secret" (.existingSecret | default (printf "%s-user-%s" $.facts.broker $name))
      "usernameKey" ($keys.username | default "username")
      "passwordKey" ($keys.password | default "password") -}}
{{- $_ := set $users $name (merge (dict "username" (.username | default $name) "login" $login) $user) -}}
{{- end -}}

{{- range $users -}}
{{- if not .existingSecret -}}
{{- $live := include "rabbitmq-workers.lookup.secretValue" (dict "root" $ "name" .login.secret "key" .login.passwordKey) -}}
{{- $_ := set . "password" (or .password $live (randAlphaNum 32)) -}}
{{- end -}}
{{- end -}}
{{- toJson $users -}}
{{- end -}}
