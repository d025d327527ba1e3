global: {security: {allowInsecureImages: true}}
image: {repository: bitnamilegacy/rabbitmq}
volumePermissions: {image: {repository: bitnamilegacy/os-shell}}
replicaCount: 1
auth: {username: depot, existingPasswordSecret: login, existingErlangSecret: login, securePassword: false}
loadDefinition: {enabled: true, existingSecret: depot-topology}
extraConfiguration: |
  load_definitions = /app/load_definition.json
metrics: {enabled: true, serviceMonitor: {default: {enabled: true}}}
podAnnotations: {checksum/topology: 5f2c9a}
