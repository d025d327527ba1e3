apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.verdicts.example.com}
spec:
  group: verdicts.example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions:
    - name: v1alpha1
      served: false
      storage: false
      schema: {openAPIV3Schema: {type: object}}
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            status:
              type: object
              required: [phase]
              properties: {phase: {type: string}}
            spec:
              type: object
              required: [size, color]
              properties:
                size: {type: integer, minimum: 1, maximum: 9}
                color: {type: string, enum: [red, green], default: red}
                ratio: {type: number, minimum: 0, exclusiveMinimum: true}
                code: {type: string, pattern: "^(?i)[a-z]+$", maxLength: 4}
                port: {x-kubernetes-int-or-string: true}
                notes: {type: array, maxItems: 2, items: {type: string, nullable: true}}
                tags: {type: array, x-kubernetes-list-type: set, items: {type: string}}
                labels: {type: object, additionalProperties: {type: string}}
                closed: {type: object}
                anything: {x-kubernetes-preserve-unknown-fields: true}
                open:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    inner: {type: object, properties: {known: {type: string}}}
                template:
                  type: object
                  x-kubernetes-embedded-resource: true
                  properties:
                    spec: {type: object, x-kubernetes-preserve-unknown-fields: true}
                users:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    required: [name]
                    properties: {name: {type: string}, admin: {type: boolean}}
                source:
                  type: object
                  oneOf: [{required: [url]}, {required: [file]}]
                  properties: {url: {type: string}, file: {type: string}}
