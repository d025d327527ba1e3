{{/*
The annotations of a ConfigMap that a hook's Job mounts. They make Argo CD delete the
object when a sync fails. Otherwise Argo CD's retry could delete the object without creating it
again, and the Job would wait for its volume until the deadline.
Usage: dict "hook" EVENTS "weight" ORDER
*/}}
{{- define "rabbitmq-workers.hookFiles" -}}
helm.sh/hook: {{ .hook }}
helm.sh/hook-weight: {{ quote .weight }}
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
argocd.argoproj.io/hook-delete-policy: HookFailed
{{- end -}}

{{/*
The annotations of a hook's Job. Flux's helm-controller 1.4 to 1.6 panics on hook-output-log-policy,
and then serves no release in the cluster. So add that annotation only under the `helm` command,
which has a GitCommit in its version. Programs that embed Helm have none.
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

{{/*
The fields of a hook's Job that decide on retries. A failure is final, but an evicted pod is
replaced. With this policy, exit code 0 completes the Job even in an eviction, so no hook may exit
with 0 when it is stopped.
*/}}
{{- define "rabbitmq-workers.hookRetries" -}}
backoffLimit: 0
podFailurePolicy:
  rules:
    - action: Ignore
      onPodConditions:
        - type: DisruptionTarget
          status: "True"
{{- end -}}

{{/*
The name of a hook's Job or Pod. It changes with the rendered `spec`, and with the chart's version,
which stands for the mounted code.
Usage: dict "root" $ "suffix" "await" "spec" TEXT
*/}}
{{- define "rabbitmq-workers.hookName" -}}
  {{- $version := splitList "+" .root.Chart.Version | first -}}
  {{- include "rabbitmq-workers.hashedName" (dict "root" .root "suffix" .suffix "content" (print $version .spec)) -}}
{{- end -}}

{{/*
The inputs that all hook pods share, as text to hash for the name of the preflight or the code
check. Each appends its own inputs.
Usage: SCOPE
*/}}
{{- define "rabbitmq-workers.hookInputs" -}}
  {{- splitList "+" .root.Chart.Version | first | println -}}
  {{- include "rabbitmq-workers.podMetadata" . | println -}}
  {{- include "rabbitmq-workers.podSpec" . | println -}}
  {{- include "rabbitmq-workers.resourcesAndSecurity" .componentValues -}}
{{- end -}}

{{/*
Prints the values of a hook's pod that runs on a worker's nodes, as JSON. The pod opts out of
service meshes, whose sidecar would keep it from ending.
Usage: the worker's SCOPE
*/}}
{{- define "rabbitmq-workers.hookValuesOfWorker" -}}
  {{- toJson (dict
        "serviceAccount" (dict "create" false "name" "" "automount" false)
        "podLabels" (dict "sidecar.istio.io/inject" "false")
        "podAnnotations" (dict "linkerd.io/inject" "disabled")
        "resources" .root.facts.resources.reconciler
        "securityContext" .componentValues.securityContext
        "podSecurityContext" .componentValues.podSecurityContext
        "extraPodSpec" (include "rabbitmq-workers.inheritedPodSpec" .componentValues | fromJson)
        "nodeSelector" .componentValues.nodeSelector
        "tolerations" .componentValues.tolerations
        "affinity" (pick .componentValues.affinity "nodeAffinity")
        "terminationGracePeriodSeconds" 5) -}}
{{- end -}}
