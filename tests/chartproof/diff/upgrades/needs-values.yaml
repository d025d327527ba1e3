# A chart that rejects its own defaults is compared with sample values for the required ones.
version: 1.1.0
old:
  values.yaml: |
    color: red
  templates/all.yaml: |
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: settings
    data:
      color: {{ .Values.color | default "none" | quote }}
      host: {{ required "host is needed" .Values.host }}
new:
  values.yaml: |
    color: blue
level: minor
says: |
  shop 1.0.0 -> 1.1.0, 1 case: --set host=sample-713fd.example.com
  minor  values color: has a new default
         color: "red" -> "blue"
  patch  ConfigMap/settings: changes in place
         data.color: "red" -> "blue"
  skip   case defaults: the old chart rejects it
         templates/all.yaml:7:11: host is needed
              7 |   host: {{ required "host is needed" .Values.host }}
  verdict: minor (1 minor, 1 patch)
  version 1.1.0 is high enough: the changes need 1.0.1 or newer
