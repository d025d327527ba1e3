- old:
    <<: &top
      commonAnnotations: {common: a}
      commonLabels: {common: b}
      global: {imagePullSecrets: [shared], imageRegistry: mirror.example.com}
    additionalPlugins: [rabbitmq_mqtt]
    auth: {enabled: true, username: shop, password: word, erlangCookie: crumbs}
    config: {advancedConfiguration: "[].", memoryHighWatermark: {enabled: true, type: relative, value: 0.5}}
    customScripts: {initContainers: [{name: first, image: a}]}
    extraEnvVars: [{name: TZ, value: UTC}]
    extraPorts: [{name: mqtt, containerPort: 1883}]
    extraVolumeMounts: &mounts [{name: more, mountPath: /more}]
    extraVolumes: &volumes [{name: more, emptyDir: {}}]
    image: {imagePullPolicy: Always}
    ingress: &ingress {enabled: true, className: edge, hosts: [{host: a.example}], tls: [{hosts: [a.example], secretName: a}]}
    managementPlugin: {enabled: true}
    metrics:
      enabled: true
      port: 15692
      serviceMonitor: &monitor {enabled: true, interval: 20s, scrapeTimeout: 5s, labels: {monitor: d}, annotations: {monitor: e}}
    pdb: {create: false}
    peerDiscoveryK8sPlugin: {enabled: true, addressType: hostname}
    persistence: &volume {enabled: true, size: 20Gi, storageClass: fast, accessModes: [ReadWriteOncePod], labels: {claim: f}, annotations: {claim: g}}
    persistentVolumeClaimRetentionPolicy: {enabled: true, whenScaled: Delete}
    service: {type: NodePort, externalTrafficPolicy: Local, amqpPort: 5672, managementPort: 15672}
    statefulsetAnnotations: {set: h}
  new:
    <<: *top
    ingress: {<<: *ingress, hosts: [a.example]}
    monitoring: {serviceMonitor: *monitor}
    broker:
      advancedConfig: "[]."
      annotations: {set: h}
      auth: {username: shop, password: word, erlangCookie: crumbs}
      env: {TZ: UTC}
      extraInitContainers: [{name: first, image: a}]
      extraPorts: [{name: mqtt, port: 1883}]
      extraVolumeMounts: *mounts
      extraVolumes: *volumes
      image: {pullPolicy: Always}
      memoryWatermark: 50%
      persistence: {<<: *volume, retentionPolicy: {whenScaled: Delete}}
      plugins: [rabbitmq_mqtt]
      podDisruptionBudget: {enabled: false}
      service: {type: NodePort, externalTrafficPolicy: Local}
- old:
    auth: {existingSecret: login, existingPasswordKey: word, existingErlangCookieKey: cookie}
    config: {memoryHighWatermark: {enabled: true}, extraConfiguration: management.path_prefix = /mq}
    ingress: {enabled: true}
  new:
    ingress: {enabled: true, hosts: [rabbitmq.local]}
    broker:
      auth: {username: admin, workerUsername: admin, existingSecret: login, secretKeys: {password: word, erlangCookie: cookie, workerUsername: username, workerPassword: word}}
      managementPath: /mq
      memoryWatermark: 40%
