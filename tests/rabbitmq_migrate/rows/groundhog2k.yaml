- old:
    <<: &same
      extraContainers: [{name: beside, image: b}]
      extraInitContainers: [{name: first, image: a}]
      image: {pullPolicy: Always}
      plugins: [rabbitmq_mqtt]
      terminationGracePeriodSeconds: 90
    authentication: {user: {value: shop}, password: {value: word}, erlangCookie: {value: crumbs}}
    clustering: {rebalance: false}
    customAdvancedConfig: "[]."
    customAnnotations: {set: a}
    customLabels: {common: b}
    env: [{name: TZ, value: UTC}]
    imagePullSecrets: [{name: own}]
    ingress: &ingress {enabled: true, className: edge, hosts: [{host: a.example}], tls: [{hosts: [a.example], secretName: a}]}
    k8sPeerDiscoveryPlugin: {enabled: true}
    managementPlugin: {enabled: true}
    prometheusPlugin: {enabled: true}
    options: {memoryHighWatermark: {enabled: true, type: absolute, value: 512MiB}}
    service: {type: LoadBalancer, loadBalancerSourceRanges: [10.0.0.0/8], amqp: {port: 5672}, mgmt: {port: 15672}, extraPorts: [{name: mqtt, port: 1883, targetPort: 1883}]}
    serviceMonitor: {enabled: true, additionalLabels: {monitor: c}, annotations: {monitor: d}, default: {interval: 20s}}
    storage: {requestedSize: 20Gi, className: fast, accessModes: [ReadWriteOncePod], labels: {claim: e}, annotations: {claim: f}}
  new:
    commonLabels: {common: b}
    imagePullSecrets: [{name: own}]
    ingress: {<<: *ingress, hosts: [a.example]}
    monitoring: {serviceMonitor: {enabled: true, labels: {monitor: c}, annotations: {monitor: d}, interval: 20s}}
    broker:
      <<: *same
      advancedConfig: "[]."
      annotations: {set: a}
      auth: {username: shop, password: word, erlangCookie: crumbs}
      env: {TZ: UTC}
      extraPorts: [{name: mqtt, port: 1883}]
      memoryWatermark: "536870912"
      persistence: {size: 20Gi, storageClass: fast, accessModes: [ReadWriteOncePod], labels: {claim: e}, annotations: {claim: f}}
      service: {type: LoadBalancer, loadBalancerSourceRanges: [10.0.0.0/8]}
      spreadLeaders: false
- old:
    authentication: {existingSecret: login, user: {secretKey: who}, password: {secretKey: word}, erlangCookie: {secretKey: cookie}}
  new:
    broker:
      auth:
        existingSecret: login
        username: chart-admin
        workerUsername: chart-admin
        secretKeys: {username: who, password: word, erlangCookie: cookie, workerUsername: who, workerPassword: word}
- old:
    authentication: {user: worker, password: word, erlangCookie: crumbs}
    options: {memoryHighWatermark: {enabled: true}}
  new:
    broker:
      auth: {username: worker, workerUsername: chart-worker, password: word, erlangCookie: crumbs}
      memoryWatermark: 40%
- old: {}
  new:
    broker:
      extraConfig: |
        loopback_users.guest = false
        quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true
