- old:
    <<: &top
      commonAnnotations: {common: a}
      commonLabels: {common: b}
      global: {imagePullSecrets: [shared], imageRegistry: mirror.example.com}
    advancedConfiguration: "[]."
    auth: {username: shop, password: 1234, erlangCookie: crumbs, enableLoopbackUser: false}
    clustering: {enabled: true, addressType: hostname, rebalance: false}
    extraEnvVars: [{name: TZ, value: UTC}, {name: TOKEN, valueFrom: {secretKeyRef: {name: a, key: b}}}]
    extraPlugins: rabbitmq_mqtt rabbitmq_shovel
    plugins: rabbitmq_top,rabbitmq_stomp
    image: {pullPolicy: Always, pullSecrets: [own]}
    ingress: {enabled: true, path: /, hostname: a.example, tls: true, ingressClassName: edge, extraHosts: [{name: b.example}], extraTls: [{hosts: [b.example], secretName: b}]}
    initContainers: [{name: first, image: a}]
    sidecars: [{name: beside, image: b}]
    logs: "-"
    memoryHighWatermark: {enabled: true, type: absolute, value: 512MB}
    metrics:
      enabled: true
      prometheusRule: {enabled: true, additionalLabels: {rule: c}}
      serviceMonitor: &monitor {enabled: true, interval: 20s, scrapeTimeout: 5s, labels: {monitor: d}, annotations: {monitor: e}}
    pdb: {create: false}
    persistence: &volume {enabled: true, size: 20Gi, storageClass: fast, accessModes: [ReadWriteOncePod], labels: {claim: f}, annotations: {claim: g}}
    persistentVolumeClaimRetentionPolicy: {enabled: true, whenDeleted: Delete}
    podAntiAffinityPreset: hard
    service:
      <<: &service {type: LoadBalancer, externalTrafficPolicy: Local, loadBalancerClass: example.com/lb, loadBalancerSourceRanges: [10.0.0.0/8]}
      ports: {amqp: 5672, amqpTls: 5671, manager: 15672}
      extraPorts: [{name: mqtt, port: 1883, targetPort: mqtt}]
    statefulsetAnnotations: {set: h}
  new:
    <<: *top
    imagePullSecrets: [own]
    ingress: {enabled: true, className: edge, hosts: [a.example, b.example], tls: [{hosts: [a.example], secretName: a.example-tls}, {hosts: [b.example], secretName: b}]}
    monitoring: {serviceMonitor: *monitor, prometheusRule: {enabled: true, labels: {rule: c}}}
    broker:
      advancedConfig: "[]."
      annotations: {set: h}
      auth: {username: shop, password: "1234", erlangCookie: crumbs}
      env: {TZ: UTC, TOKEN: {secretKeyRef: {name: a, key: b}}}
      extraContainers: [{name: beside, image: b}]
      extraInitContainers: [{name: first, image: a}]
      extraPorts: [{name: mqtt, port: 1883}]
      image: {pullPolicy: Always}
      memoryWatermark: "512000000"
      persistence: {<<: *volume, retentionPolicy: {whenDeleted: Delete}}
      plugins: [rabbitmq_mqtt, rabbitmq_shovel, rabbitmq_top, rabbitmq_stomp]
      podAntiAffinity: {preset: hard}
      podDisruptionBudget: {enabled: false}
      service: *service
      spreadLeaders: false
- old:
    <<: &same
      dnsConfig: {searches: [example.com]}
      extraVolumeMounts: [{name: more, mountPath: /more}]
      extraVolumes: [{name: more, emptyDir: {}}]
      hostAliases: [{ip: 10.0.0.1, hostnames: [ldap]}]
      terminationGracePeriodSeconds: 90
    auth:
      existingPasswordSecret: login
      existingErlangSecret: login
      existingSecretPasswordKey: word
      existingSecretErlangKey: cookie
      tls: {enabled: true, existingSecret: certificate, failIfNoPeerCert: false}
    global: {storageClass: wins}
    persistence: {storageClass: loses}
    metrics: {enabled: true, serviceMonitor: {default: &default {enabled: true, interval: 15s, scrapeTimeout: 4s}, enabled: false}}
  new:
    monitoring: {serviceMonitor: *default}
    broker:
      <<: *same
      auth: {username: user, workerUsername: user, existingSecret: login, secretKeys: {password: word, erlangCookie: cookie, workerUsername: username, workerPassword: word}}
      persistence: {storageClass: wins}
      tls: {enabled: true, source: existingSecret, existingSecret: certificate, verifyClients: false, plainListeners: true, interNode: false}
- old: # defaults that nobody writes down
    auth: {existingPasswordSecret: login, existingErlangSecret: login, tls: {enabled: true}}
    global: {defaultStorageClass: slow}
    ingress: {enabled: true, tls: true, existingSecret: own}
    memoryHighWatermark: {enabled: true}
  new:
    ingress: {enabled: true, hosts: [rabbitmq.local], tls: [{hosts: [rabbitmq.local], secretName: own}]}
    broker:
      auth:
        username: user
        workerUsername: user
        existingSecret: login
        secretKeys: {password: rabbitmq-password, erlangCookie: rabbitmq-erlang-cookie, workerUsername: username, workerPassword: rabbitmq-password}
      memoryWatermark: 40%
      persistence: {storageClass: slow}
      tls: {enabled: true, verifyClients: true, plainListeners: true}
