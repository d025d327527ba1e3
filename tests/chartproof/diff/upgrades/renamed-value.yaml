# A value is renamed, and the schema rejects its old name.
version: 2.0.0
old:
  values.yaml: |
    settings: {maxConnections: 250}
  templates/all.yaml: |
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: settings
    data:
      max: {{ .Values.settings.maxConnections | quote }}
new:
  values.yaml: |
    settings: {connections: {max: 250}}
  templates/all.yaml:
    "settings.maxConnections": "settings.connections.max"
  values.schema.json: |
    {"properties": {"settings": {"properties": {"connections": {"type": "object"}}, "additionalProperties": false}}}
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  values: the new schema may reject existing values
  major  values settings.maxConnections: is now rejected, probably renamed to settings.connections.max
         settings.maxConnections: 250 -> nothing
  minor  values: helm upgrade --reuse-values fails, because it ignores the new defaults: values at settings.maxConnections: unknown key, did you mean connections?
         upgrade with --reset-then-reuse-values, or make the chart accept the old values
  minor  values: one is new
         settings.connections: nothing -> {"max": 250}
  verdict: major (2 major, 2 minor)
  the upgrade fails with --reuse-values
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
