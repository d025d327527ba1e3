# Hooks change, change events or are removed, and an object becomes a hook. Tests are only a patch.
version: 1.1.0
old:
  templates/all.yaml: |
    apiVersion: batch/v1
    kind: Job
    metadata: {name: moves, annotations: {helm.sh/hook: pre-upgrade}}
    spec: {template: {spec: {restartPolicy: Never, containers: [{name: migrate, image: "migrate:1.0.0"}]}}}
    ---
    apiVersion: batch/v1
    kind: Job
    metadata: {name: changes, annotations: {helm.sh/hook: post-upgrade}}
    spec: {template: {spec: {restartPolicy: Never, containers: [{name: migrate, image: "other:1.0.0"}]}}}
    ---
    apiVersion: batch/v1
    kind: Job
    metadata: {name: plain}
    spec: {template: {spec: {restartPolicy: Never, containers: [{name: migrate, image: "migrate:1.0.0"}]}}}
    ---
    apiVersion: batch/v1
    kind: Job
    metadata: {name: check, annotations: {helm.sh/hook: test}}
    spec: {template: {spec: {restartPolicy: Never, containers: [{name: migrate, image: "check:1.0.0"}]}}}
  templates/goes.yaml: |
    apiVersion: batch/v1
    kind: Job
    metadata: {name: goes, annotations: {helm.sh/hook: pre-delete}}
    spec: {template: {spec: {restartPolicy: Never, containers: [{name: migrate, image: "migrate:1.0.0"}]}}}
new:
  templates/all.yaml:
    "hook: pre-upgrade": 'hook: "post-install,post-upgrade"'
    "other:1.0.0": "other:1.0.1"
    "name: plain": "name: plain, annotations: {helm.sh/hook: post-install}"
    "check:1.0.0": "check:2.0.0"
without: [templates/goes.yaml]
level: minor
says: |
  shop 1.0.0 -> 1.1.0, 1 case: defaults
  minor  Job/plain: runs at post-install
  minor  Job/moves: runs at post-install, post-upgrade instead of pre-upgrade
  minor  Job/goes: no longer runs at pre-delete
  minor  Job/plain: becomes a hook
  patch  Job/changes: changes, and runs at post-upgrade
         spec.template.spec.containers[migrate].image: "other:1.0.0" -> "other:1.0.1"
  patch  Job/check: changes, and runs at test
         spec.template.spec.containers[migrate].image: "check:1.0.0" -> "check:2.0.0"
  patch  Job/moves: changes, and runs at post-install, post-upgrade
         metadata.annotations[helm.sh/hook]: "pre-upgrade" -> "post-install,post-upgrade"
  verdict: minor (4 minor, 3 patch)
  version 1.1.0 is high enough: the changes need 1.0.1 or newer
