{{- /*
Helm runs no pre-upgrade hook in an install. A tool that does, such as Argo CD, renders every sync as an install and
without `lookup`, so it would replace generated credentials. Not before a rollback: revision 1 keeps this hook.
*/ -}}
{{- include "rabbitmq-workers.facts" . -}}
{{- if and .Values.broker.enabled .Release.IsInstall (include "rabbitmq-workers.generatedCredentials" . | fromJsonArray) -}}
{{- $values := .facts.preHook -}}
{{- $scope := dict "root" . "component" "credentials-guard" "values" $values -}}
{{- $advice := include "rabbitmq-workers.credentialsGuard.advice" . | fromJson -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "rabbitmq-workers.metadata" (merge (dict "annotations" (dict
        "helm.sh/hook" "pre-upgrade"
        "helm.sh/hook-weight" "-10"
        "helm.sh/hook-delete-policy" "before-hook-creation")) $scope) | nindent 2 }}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 300
  # Its log is the only place that has the commands.
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      {{- include "rabbitmq-workers.podMetadata" $scope | nindent 6 }}
    spec:
      restartPolicy: Never
      {{- include "rabbitmq-workers.podSpec" $scope | nindent 6 }}
      containers:
        - name: credentials-guard
          {{- $image := .Values.reconciler.image }}
          image: {{ include "rabbitmq-workers.image" (dict "root" . "image" $image "tag" (include "rabbitmq-workers.pythonTag" .)) | quote }}
          imagePullPolicy: {{ $image.pullPolicy }}
          command:
            - python3
            - -c
            - |
              import os, sys
              print("Refused: the chart generates credentials at every render, and only Helm can keep the first ones.")
              print("If the values have lost an existingSecret, put it back. Otherwise run these commands:\n")
              {{- range $i, $step := $advice.steps }}
              print({{ toJson .keep }} if "LIVE_{{ $i }}" in os.environ else {{ toJson .create }}, end="")
              {{- end }}
              print("\nThen add these values:\n\n" + {{ toYaml $advice.values | toJson }})
              print("\nSee docs/chart/gitops.md#credentials")
              sys.exit(1)
          env:
            {{- range $i, $step := $advice.steps }}
            - name: LIVE_{{ $i }}
              valueFrom:
                secretKeyRef: {name: {{ quote .secret }}, key: {{ .key }}, optional: true}
            {{- end }}
          {{- include "rabbitmq-workers.resourcesAndSecurity" $values | nindent 10 }}
{{- end }}

{{/* Prints the paths of the values to set so that the chart generates no credentials, as a JSON array. Usage: root */}}
{{- define "rabbitmq-workers.generatedCredentials" -}}
{{- $paths := list -}}
{{- with .Values.broker.auth -}}
{{- if not (or .existingSecret (and .password .workerPassword .erlangCookie (or .scalerPassword (not $.facts.scaler)))) -}}
{{- $paths = append $paths "broker.auth.existingSecret" -}}
{{- end -}}
{{- end -}}
{{- range $name, $_ := .Values.users -}}
{{- if not (or .existingSecret .password) }}{{ $paths = append $paths (printf "users.%s.existingSecret" $name) }}{{ end -}}
{{- end -}}
{{- with .Values.broker.tls -}}
{{- if and .enabled (eq .source "generated") }}{{ $paths = append $paths "broker.tls.source" }}{{ end -}}
{{- end -}}
{{- toJson $paths -}}
{{- end -}}

{{/*
Prints {steps, values} as JSON. A step has the commands to `keep` a `secret` that has its `key`, and else to `create` it.
The Secrets keep the chart's names, so nothing is copied, and applications that read them don't change. Usage: root
*/}}
{{- define "rabbitmq-workers.credentialsGuard.advice" -}}
{{- $generated := include "rabbitmq-workers.generatedCredentials" . | fromJsonArray -}}
{{- $kubectl := printf "kubectl --namespace %s" .Release.Namespace -}}
{{- $random := "$(od -An -N16 -tx8 /dev/urandom | tr -d ' ')" -}}
{{- $broker := .facts.broker -}}
{{- $steps := list -}}
{{- $values := dict -}}

{{- if has "broker.auth.existingSecret" $generated -}}
{{- $create := printf "%s create secret generic %s" $kubectl $broker -}}
{{- range list "password" "worker-password" "erlang-cookie" -}}
{{- $create = printf "%s \\\n  --from-literal=%s=%s" $create . $random -}}
{{- end -}}
{{- if or .Values.broker.auth.password .Values.broker.auth.workerPassword -}}
{{- $create = print "# To keep a password from your values, put it in place of the random one.\n" $create -}}
{{- end -}}
{{- $steps = append $steps (dict "secret" $broker "key" "password" "create" (println $create)) -}}
{{- if .facts.scaler -}}
{{- /* KEDA may be new to a running release. */ -}}
{{- $keys := printf `{"data": {"scaler-username": "%s"}, "stringData": {"scaler-password": "'%s'"}}` (b64enc .Values.broker.auth.scalerUsername) $random -}}
{{- $patch := printf "%s patch secret %s \\\n  --patch '%s'\n" $kubectl $broker $keys -}}
{{- $steps = append $steps (dict "secret" $broker "key" "scaler-password" "create" $patch "keep" "") -}}
{{- end -}}
{{- $auth := dict "existingSecret" $broker -}}
{{- range $key, $given := pick .Values.broker.auth "password" "workerPassword" "scalerPassword" "erlangCookie" -}}
{{- if $given }}{{ $_ := set $auth $key "" }}{{ end -}}
{{- end -}}
{{- $_ := set $values "broker" (dict "auth" $auth) -}}
{{- end -}}

{{- range $name, $_ := .Values.users -}}
{{- if has (printf "users.%s.existingSecret" $name) $generated -}}
{{- $secret := printf "%s-user-%s" $broker $name -}}
{{- $create := printf "%s create secret generic %s --from-literal=password=%s\n" $kubectl $secret $random -}}
{{- range $.facts.workers -}}
{{- if and (eq .user $name) (not .hasFramework) -}}
{{- $url := include "rabbitmq-workers.worker.address" . | replace "@" ":$password@" -}}
{{- $keys := printf "--from-literal=password=$password --from-literal=connection_string=%s" $url -}}
{{- $create = printf "password=%s\n%s create secret generic %s \\\n  %s\n" $random $kubectl $secret $keys -}}
{{- end -}}
{{- end -}}
{{- $steps = append $steps (dict "secret" $secret "key" "password" "create" $create) -}}
{{- $values = merge $values (dict "users" (dict $name (dict "existingSecret" $secret))) -}}
{{- end -}}
{{- end -}}

{{- if has "broker.tls.source" $generated -}}
{{- $ca := printf "%s-ca" $broker -}}
{{- $request := printf "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days %d -keyout tls.key -out tls.crt" (int .Values.broker.tls.validityDays) -}}
{{- $inFolder := "(set -e; cd \"$(mktemp -d)\"; trap 'rm -r \"$PWD\"' EXIT\n  %s)\n" -}}
{{- $lines := list
      (printf "%s -subj /CN=%s -addext keyUsage=critical,keyCertSign" $request $ca)
      (printf "%s create secret tls %s --cert=tls.crt --key=tls.key" $kubectl $ca) -}}
{{- $steps = append $steps (dict "secret" $ca "key" "tls.crt" "create" (join "\n  " $lines | printf $inFolder)) -}}

{{- $names := list -}}
{{- range .facts.tls.dnsNames }}{{ $names = append $names (print "DNS:" .) }}{{ end -}}
{{- range .facts.tls.addresses }}{{ $names = append $names (print "IP:" .) }}{{ end -}}
{{- $certificates := dict .facts.tls.server (list $broker (join "," $names)) -}}
{{- $tls := dict "source" "existingSecret" "existingSecret" .facts.tls.server -}}
{{- if .Values.broker.tls.verifyClients -}}
{{- $_ := set $certificates .facts.tls.client (list .facts.fullname (print "DNS:" .facts.fullname)) -}}
{{- $_ := set $tls "existingClientSecret" .facts.tls.client -}}
{{- end -}}
{{- range $secret, $subject := $certificates -}}
{{- $lines := list
      (printf "for part in crt key; do %s get secret %s -o \"jsonpath={.data.tls\\.$part}\" | base64 -d > ca.$part; done" $kubectl $ca)
      (printf "%s -subj /CN=%s -CA ca.crt -CAkey ca.key \\" $request (first $subject))
      (printf "  -addext basicConstraints=critical,CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth -addext 'subjectAltName=%s'" (last $subject))
      (printf "%s create secret generic %s --from-file=tls.crt --from-file=tls.key --from-file=ca.crt" $kubectl $secret) -}}
{{- $steps = append $steps (dict "secret" $secret "key" "tls.crt" "create" (join "\n  " $lines | printf $inFolder)) -}}
{{- end -}}
{{- $values = merge $values (dict "broker" (dict "tls" $tls)) -}}
{{- end -}}

{{- /* The chart stops rendering these Secrets, and Argo CD would prune them. */ -}}
{{- $keep := "argocd.argoproj.io/sync-options=Prune=false,Delete=false argocd.argoproj.io/compare-options=IgnoreExtraneous" -}}
{{- range $steps -}}
{{- if not (hasKey . "keep") }}{{ $_ := set . "keep" (printf "%s annotate --overwrite secret %s \\\n  %s\n" $kubectl .secret $keep) }}{{ end -}}
{{- end -}}
{{- dict "steps" $steps "values" $values | toJson -}}
{{- end -}}
