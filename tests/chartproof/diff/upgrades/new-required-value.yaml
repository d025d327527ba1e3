# A release that lacks a newly required value fails to upgrade.
version: 2.0.0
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
      host: {{ required "host is needed" .Values.host }}
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  values: the new chart rejects values that the old one accepts: templates/all.yaml:7:11: host is needed
              7 |   host: {{ required "host is needed" .Values.host }}
  verdict: major (1 major)
  the upgrade fails in defaults
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
