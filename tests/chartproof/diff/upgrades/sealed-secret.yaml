# An immutable Secret can't change, and its data stays hidden.
version: 2.0.0
old:
  values.yaml: |
    password: swordfish
  templates/all.yaml: |
    apiVersion: v1
    kind: Secret
    metadata:
      name: login
    type: Opaque
    immutable: true
    stringData:
      password: {{ .Values.password }}
new:
  values.yaml: |
    password: excalibur
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  Secret/login data.password: is immutable, so the upgrade fails
         data.password: "(hidden)" -> "(hidden, changed)"
  major  Secret/login data.password: is replaced: whatever stored the current value no longer matches
  minor  values password: has a new default
         password: "(hidden)" -> "(hidden, changed)"
  verdict: major (2 major, 1 minor)
  the upgrade fails in defaults
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
