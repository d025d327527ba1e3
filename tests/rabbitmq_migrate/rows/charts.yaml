- old:
    enabled: true
    <<: &same
      affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {}}]}}
      nodeSelector: {node-role.kubernetes.io/mq: ""}
      podAnnotations: {example.com/pod: a}
      podLabels: {tier: mq}
      priorityClassName: high
      resources: {requests: {memory: 1Gi}, limits: {memory: 2Gi}}
      service: {type: NodePort, annotations: {service: b}}
      serviceAccount: {create: false, name: own, annotations: {account: c}}
      tolerations: [{operator: Exists}]
    clusterDomain: example.internal
    ingress: {enabled: true, annotations: {ingress: d}}
    replicaCount: 3
    topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: old}}}]
  new:
    clusterDomain: example.internal
    ingress: {enabled: true, annotations: {ingress: d}, hosts: [rabbitmq.local]}
    broker:
      <<: *same
      replicas: 3
      topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]
