# An upgrade raises the revision number. A Job named after it reruns, and pods that use it restart.
old:
  templates/all.yaml: |
    apiVersion: batch/v1
    kind: Job
    metadata: {name: "x-{{ .Release.Revision }}"}
    spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: "a:1.0.0"}]}}}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      selector: {matchLabels: {app: web}}
      template:
        metadata: {labels: {app: web}, annotations: {revision: "{{ .Release.Revision }}"}}
        spec: {containers: [{name: web, image: "web:1.0.0"}]}
new:
  templates/all.yaml:
    "a:1.0.0": "a:1.0.1"
level: patch
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  patch  Job/x-2: changes, and is created by the upgrade
         spec.template.spec.containers[a].image: "a:1.0.0" -> "a:1.0.1"
  Every upgrade of this chart does this, even to the same version:
  info   Job/x-1: runs again, as Job/x-2
  info   Deployment/web: its pods are replaced in a rolling update
         spec.template.metadata.annotations.revision
  verdict: patch (1 patch)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
