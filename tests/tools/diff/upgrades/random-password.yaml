# What is random in every render is no change; what lookup keeps is none either.
old:
  templates/all.yaml: |
    apiVersion: v1
    kind: Secret
    metadata:
      name: random
    stringData:
      password: {{ randAlphaNum 12 }}
    ---
    {{- $old := lookup "v1" "Secret" .Release.Namespace "kept" }}
    apiVersion: v1
    kind: Secret
    metadata:
      name: kept
    data:
      password: {{ dig "data" "password" (b64enc (randAlphaNum 12)) $old }}
new:
  values.yaml: |
    # no values
level: patch
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  verdict: patch (files change, but a running release does not)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
