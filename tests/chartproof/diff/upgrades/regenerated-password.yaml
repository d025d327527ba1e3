# The old chart keeps its password with lookup, and the new one generates another.
old:
  templates/all.yaml: |
    {{- $old := lookup "v1" "Secret" .Release.Namespace "login" }}
    apiVersion: v1
    kind: Secret
    metadata:
      name: login
    data:
      password: {{ dig "data" "password" (b64enc (randAlphaNum 12)) $old }}
new:
  templates/all.yaml:
    'dig "data" "password" (b64enc (randAlphaNum 12)) $old': b64enc (randAlphaNum 12)
level: major
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  major  Secret/login data.password: was kept, and is now generated again: whatever stored the current value no longer matches
  patch  Secret/login: changes in place
         data.password: "(hidden)" -> "(hidden, changed)"
  verdict: major (1 major, 1 patch)
  version 1.0.1 is too low: the changes need 2.0.0 or newer
