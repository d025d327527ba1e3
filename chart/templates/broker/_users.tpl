{{/*
Sets `.facts.users`, every broker user by its key in the values:
  tags, permissions       permissions are by virtual host; the reconciler adds what the workers need
  username, password      if the chart knows them
  login                   {secret, usernameKey, passwordKey}, if the credentials are in a Secret
*/}}
{{- define "rabbitmq-workers.facts.users" -}}
{{- $auth := .Values.broker.auth -}}
{{- $everything := dict "configure" ".*" "write" ".*" "read" ".*" -}}
{{- $everywhere := dict "/" $everything -}}
{{- range .Values.vhosts }}{{ $_ := set $everywhere . $everything }}{{ end -}}
{{- $scaler := dict "/" dict -}}
{{- range $vhost := .facts.queueVhosts }}{{ $_ := set $scaler $vhost dict }}{{ end -}}
{{- $secret := .facts.broker -}}
{{- $keys := dict
      "username" "username"
      "password" "password"
      "workerUsername" "worker-username"
      "workerPassword" "worker-password"
      "scalerUsername" "scaler-username"
      "scalerPassword" "scaler-password" -}}
{{- if $auth.existingSecret -}}
{{- $secret = $auth.existingSecret -}}
{{- $keys = $auth.secretKeys -}}
{{- end -}}
{{- $users := dict
      "administrator" (dict "tags" (list "administrator") "permissions" $everywhere "username" $auth.username "login" (dict
        "secret" $secret "usernameKey" $keys.username "passwordKey" $keys.password))
      "worker" (dict "username" $auth.workerUsername "login" (dict
        "secret" $secret "usernameKey" $keys.workerUsername "passwordKey" $keys.workerPassword)) -}}
{{- if .facts.scaler -}}
{{- $_ := set $users "scaler" (dict "tags" (list "monitoring") "permissions" $scaler "username" $auth.scalerUsername "login" (dict
      "secret" $secret "usernameKey" $keys.scalerUsername "passwordKey" $keys.scalerPassword)) -}}
{{- end -}}
{{- range $name, $user := .Values.users -}}
{{- $found := dict "username" ($user.username | default $name) -}}
{{- if $user.existingSecret -}}
{{- $keys := $user.secretKeys | default dict -}}
{{- $_ := set $found "login" (dict
      "secret" $user.existingSecret
      "usernameKey" ($keys.username | default "username")
      "passwordKey" ($keys.password | default "password")) -}}
{{- else -}}
{{- $present := (include "rabbitmq-workers.lookup.secret" (dict "root" $ "name" (printf "%s-user-%s" $.facts.broker $name)) | fromJson).data | default dict -}}
{{- $_ := set $found "password" ($user.password | default (get $present "password" | b64dec) | default (randAlphaNum 32)) -}}
{{- end -}}
{{- $_ := set $users $name (merge $found $user) -}}
{{- end -}}
{{- $_ := set .facts "users" $users -}}
{{- end -}}
