{{/*
Prints every user of the release's broker as JSON, by its role or its key in `users`. Usage: root
  tags, permissions       permissions are by virtual host; _permissions.tpl adds what the workers need
  credentials             {secret, usernameKey, passwordKey}: where pods read its username and password
  username                the default name; an existing Secret may hold another
  password                only if the chart creates the Secret: from the values, else from the
                          Secret in the cluster, else random
*/}}
{{- define "rabbitmq-workers.users" -}}
  {{- $auth := .Values.broker.auth -}}
  {{- $secret := .facts.auth.secret -}}
  {{- $keys := .facts.auth.keys -}}

  {{- $fullAccess := dict -}}
  {{- range prepend .Values.vhosts "/" -}}
    {{- $_ := set $fullAccess . (dict "configure" ".*" "write" ".*" "read" ".*") -}}
  {{- end -}}
  {{- $monitoredVhosts := dict "/" dict -}}
  {{- range $vhost := .facts.queueVhosts -}}
    {{- $_ := set $monitoredVhosts $vhost dict -}}
  {{- end -}}

  {{- $administrator := dict
        "username" $auth.username
        "password" $auth.password
        "tags" (list "administrator")
        "permissions" $fullAccess
        "credentials" (dict "secret" $secret "usernameKey" $keys.username "passwordKey" $keys.password) -}}
  {{- $worker := dict
        "username" $auth.workerUsername
        "password" $auth.workerPassword
        "credentials" (dict "secret" $secret "usernameKey" $keys.workerUsername "passwordKey" $keys.workerPassword) -}}
  {{- $scaler := dict
        "username" $auth.scalerUsername
        "password" $auth.scalerPassword
        "tags" (list "monitoring")
        "permissions" $monitoredVhosts
        "credentials" (dict "secret" $secret "usernameKey" $keys.scalerUsername "passwordKey" $keys.scalerPassword) -}}

  {{- $users := dict "administrator" $administrator "worker" $worker -}}
  {{- if .facts.scaler -}}
    {{- $_ := set $users "scaler" $scaler -}}
  {{- end -}}
  {{- range $users -}}
    {{- $_ := set . "existingSecret" $auth.existingSecret -}}
  {{- end -}}

  {{- range $name, $user := .Values.users -}}
    {{- $keys := and .existingSecret .secretKeys | default dict -}}
    {{- $credentials := dict
          "secret" (.existingSecret | default (printf "%s-user-%s" $.facts.broker $name))
          "usernameKey" ($keys.username | default "username")
          "passwordKey" ($keys.password | default "password") -}}
    {{- $username := .username | default $name -}}
    {{- $_ := set $users $name (merge (dict "username" $username "credentials" $credentials) $user) -}}
  {{- end -}}

  {{- range $users -}}
    {{- if not .existingSecret -}}
      {{- $reference := dict "root" $ "name" .credentials.secret "key" .credentials.passwordKey -}}
      {{- $live := include "rabbitmq-workers.lookup.secretValue" $reference -}}
      {{- $_ := set . "password" (or .password $live (randAlphaNum 32)) -}}
    {{- end -}}
  {{- end -}}
  {{- toJson $users -}}
{{- end -}}
