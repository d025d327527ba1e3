# A hook that only renders on install is not reported as removed.
old:
  templates/all.yaml: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: settings}
    ---
    {{- if .Release.IsInstall }}
    apiVersion: batch/v1
    kind: Job
    metadata: {name: begin, annotations: {helm.sh/hook: pre-install}}
    spec: {template: {spec: {restartPolicy: Never, containers: [{name: begin, image: "begin:1.0.0"}]}}}
    {{- end }}
    ---
    {{- if not (lookup "v1" "ConfigMap" .Release.Namespace "settings") }}
    apiVersion: batch/v1
    kind: Job
    metadata: {name: guard, annotations: {helm.sh/hook: pre-upgrade}}
    spec: {template: {spec: {restartPolicy: Never, containers: [{name: guard, image: "guard:1.0.0"}]}}}
    {{- end }}
new: {}
level: patch
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  verdict: patch (files change, but the same values render the same release in the cases tried)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
