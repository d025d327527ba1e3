# JSON Schema of the parts of a definitions export that the converter reads.
type: object
required: [vhosts]
properties:
  vhosts: {type: array, items: {$ref: "#/$defs/item", required: [name]}}
  users: {type: array, items: {$ref: "#/$defs/item", required: [name]}}
  global_parameters: {type: array, items: {$ref: "#/$defs/item", required: [name]}}
  permissions: {type: array, items: {$ref: "#/$defs/item", required: [vhost, user, configure, write, read]}}
  topic_permissions: {type: array, items: {$ref: "#/$defs/item", required: [vhost, user, exchange, write, read]}}
  policies: {type: array, items: {$ref: "#/$defs/item", required: [vhost, name, pattern, definition]}}
  queues: {type: array, items: {$ref: "#/$defs/item", required: [vhost, name]}}
  exchanges: {type: array, items: {$ref: "#/$defs/item", required: [vhost, name, type]}}
  bindings: {type: array, items: {$ref: "#/$defs/item", required: [vhost, source, destination, destination_type]}}
  parameters:
    type: array
    items:
      $ref: "#/$defs/item"
      required: [vhost, name, component, value]
      if: {properties: {component: {const: operator_policy}}}
      then: {properties: {value: {$ref: "#/$defs/item", required: [pattern, definition]}}}
$defs:
  item:
    type: object
    properties:
      priority: {type: number}
      limits: {additionalProperties: {type: integer}}
      definition: {type: object}
      arguments: {type: object, properties: {x-queue-type: {type: string}}}
    patternProperties:
      ^(name|vhost|user|type|pattern|component|source|destination|destination_type)$: {type: string}
