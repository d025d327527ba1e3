# A removed value is silently ignored.
version: 1.1.0
old:
  values.yaml: |
    color: red
    retries: 3
  templates/all.yaml: |
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: settings
    data:
      color: {{ .Values.color | default "none" | quote }}
      retries: {{ .Values.retries | quote }}
new:
  values.yaml: |
    color: red
  templates/all.yaml: config-map
level: major
says: |
  shop 1.0.0 -> 1.1.0, 1 case: defaults
  major  values retries: is now ignored
         retries: 3 -> nothing
  patch  ConfigMap/settings: changes in place
         data.retries: "3" -> nothing
  verdict: major (1 major, 1 patch)
  version 1.1.0 is too low: the changes need 2.0.0 or newer
