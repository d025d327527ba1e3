# Without a schema, any value is accepted.
version: 1.1.0
old:
  values.yaml: |
    color: red
  values.schema.json: |
    {"type": "object"}
  templates/all.yaml: config-map
new: {}
without: [values.schema.json]
level: minor
says: |
  shop 1.0.0 -> 1.1.0, 1 case: defaults
  minor  values: the schema is removed, so any value is accepted
  verdict: minor (1 minor)
  version 1.1.0 is high enough: the changes need 1.0.1 or newer
