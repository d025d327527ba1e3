{{/*
The annotations of a ConfigMap for a hook's Job. If a failed sync left it behind, Argo CD's retry could delete it without
creating it again, and the Job would wait for it until its deadline. Usage: dict "hook" EVENTS "weight" ORDER
*/}}
{{- define "rabbitmq-workers.hookFiles" -}}
helm.sh/hook: {{ .hook }}
helm.sh/hook-weight: {{ quote .weight }}
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
argocd.argoproj.io/hook-delete-policy: HookFailed
{{- end -}}

{{/*
The annotations of a hook's Job. Flux's helm-controller 1.4 to 1.6 panics on hook-output-log-policy, for the whole cluster.
So only the `helm` command gets it: unlike programs that embed Helm, that knows the commit that it was built from.
Usage: dict "root" $ "hook" EVENTS "logs" POLICY ["weight" ORDER]
*/}}
{{- define "rabbitmq-workers.hookJob" -}}
helm.sh/hook: {{ .hook }}
{{- with .weight }}
helm.sh/hook-weight: {{ quote . }}
{{- end }}
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- if .root.Capabilities.HelmVersion.GitCommit }}
helm.sh/hook-output-log-policy: {{ .logs }}
{{- end }}
{{- end -}}

{{/* What every hook's pod is made of, for the hash in its name. The hook adds its own inputs. Usage: SCOPE */}}
{{- define "rabbitmq-workers.hookInputs" -}}
{{ splitList "+" .root.Chart.Version | first }}
{{ include "rabbitmq-workers.podMetadata" . }}
{{ include "rabbitmq-workers.podSpec" . }}
{{ include "rabbitmq-workers.resourcesAndSecurity" .values }}
{{- end -}}
