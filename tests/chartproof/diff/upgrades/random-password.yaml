# A password that every upgrade regenerates is routine. One that `lookup` keeps is no change.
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
  Every upgrade of this chart does this, even to the same version:
  info   Secret/random data.password: is replaced
  verdict: patch (files change, but a running release only as in every upgrade)
  version 1.0.1 is high enough: the changes need 1.0.1 or newer
