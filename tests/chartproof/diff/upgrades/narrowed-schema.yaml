# Every way to make a schema stricter, and two ways to loosen it.
version: 2.0.0
old:
  values.yaml: |
    color: red
    count: 1
    host: a
  values.schema.json: |
    {
      "type": "object",
      "additionalProperties": true,
      "properties": {
        "color": {"type": ["string", "integer"], "enum": ["red", "blue", "green", 7]},
        "count": {"type": "integer", "minimum": 0, "maximum": 10},
        "name": {"type": "string"},
        "labels": {"type": "object", "additionalProperties": {"type": ["string", "integer"]}},
        "mode": {"anyOf": [{"const": "fast"}, {"const": "safe"}]},
        "host": {"type": "string"},
        "gone": {"type": "string"},
        "code": {"type": "string", "pattern": "^[a-f]+$"},
        "tls": {"type": "object", "properties": {"secret": {"type": "string"}}},
        "wide": {"type": "integer", "maximum": 3}
      }
    }
  templates/all.yaml: config-map
new:
  values.schema.json: |
    {
      "type": "object",
      "additionalProperties": false,
      "required": ["host"],
      "properties": {
        "color": {"type": "string", "enum": ["red", "blue"]},
        "count": {"type": "integer", "minimum": 1, "maximum": 10},
        "name": {"type": "string", "pattern": "^[a-z]+$"},
        "labels": {"type": "object", "additionalProperties": {"type": "string"}},
        "mode": {"anyOf": [{"const": "fast"}, {"const": "quick"}]},
        "host": {"type": "string"},
        "code": {"type": "string", "pattern": "^[a-e]+$"},
        "tls": {"type": "object", "properties": {"secret": {"type": "string"}}, "required": ["secret"]},
        "wide": {"type": ["integer", "null"], "maximum": 5}
      }
    }
  values.yaml: |
    color: red
    count: 1
    host: b
level: major
says: |
  shop 1.0.0 -> 2.0.0, 1 case: defaults
  major  values: unknown keys are now rejected
  major  values color: enum is red or blue instead of red or blue or green or 7, which is stricter
  major  values color: type is string instead of string or integer, which is stricter
  major  values count: minimum is 1 instead of 0, which is stricter
  major  values labels.*: type is string instead of string or integer, which is stricter
  major  values mode: now rejects "safe" (anyOf)
  major  values name: pattern is ^[a-z]+$ instead of none, which is stricter
  major  values gone: is now rejected
  major  values tls.secret: is now required, and has no default
  minor  values host: has a new default
         host: "a" -> "b"
  minor  values code: pattern is ^[a-e]+$ instead of ^[a-f]+$: it may reject existing values
  minor  values mode: now accepts "quick" (anyOf)
  minor  values wide: maximum is 5 instead of 3, which is less strict
  minor  values wide: type is integer or null instead of integer, which is less strict
  verdict: major (9 major, 5 minor)
  version 2.0.0 is high enough: the changes need 2.0.0 or newer
