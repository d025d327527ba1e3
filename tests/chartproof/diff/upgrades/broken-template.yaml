# A template that fails with values that worked.
old:
  values.yaml: |
    color: red
  templates/all.yaml: config-map
new:
  templates/all.yaml: |
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: settings
    data:
      color: {{ .Values.color | default "none" | quote }}
      length: {{ .Values.color.length }}
level: major
says: |
  shop 1.0.0 -> 1.0.1, 1 case: defaults
  major  values: the new chart fails with values that the old one accepts: templates/all.yaml:7:20: can't evaluate field length in type interface {}
              7 |   length: {{ .Values.color.length }}
           values at color: not a map, and the template reads color.length
  verdict: major (1 major)
  the upgrade fails in defaults
  version 1.0.1 is too low: unless you fix the failure, the changes need 2.0.0 or newer
