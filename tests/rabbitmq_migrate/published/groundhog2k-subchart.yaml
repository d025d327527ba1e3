rabbitmq:
  enabled: true
  image: {tag: 3.13.6}
  persistence: {size: 8Gi}
  resources: {requests: {cpu: 250m, memory: 512Mi}, limits: {cpu: "1", memory: 1Gi}}
  podSecurityContext: {runAsUser: 1001, runAsGroup: 1001, fsGroup: 1001, fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}}
  containerSecurityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
  authentication: {user: {value: mill}, password: {value: ""}, erlangCookie: {value: ""}}
  extraSecrets: [{name: mill-topology, mountPath: /etc/topology}]
  customConfig: |
    management.load_definitions = /etc/topology/all.json
