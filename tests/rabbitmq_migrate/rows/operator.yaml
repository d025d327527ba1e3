- old:
    <<: &same
      affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {}}]}}
      replicas: 3
      resources: {requests: {memory: 3Gi}, limits: {memory: 3Gi}}
      service: {type: NodePort, ipFamilyPolicy: PreferDualStack, annotations: {service: a}}
      terminationGracePeriodSeconds: 90
      tolerations: [{operator: Exists}]
    imagePullSecrets: [{name: own}]
    override:
      statefulSet:
        spec:
          template:
            metadata: {annotations: {pod: b}, labels: {pod: c}}
            spec: &pod
              nodeSelector: {disk: fast}
              priorityClassName: high
              topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]
    persistence: {storage: 20Gi, storageClassName: fast}
    rabbitmq: {additionalPlugins: [rabbitmq_shovel], advancedConfig: "[]."}
    tls: {disableNonTLSListeners: true, secretName: certificate}
  new:
    imagePullSecrets: [{name: own}]
    broker:
      <<: [*same, *pod]
      advancedConfig: "[]."
      persistence: {size: 20Gi, storageClass: fast}
      plugins: [rabbitmq_shovel]
      podAnnotations: {pod: b}
      podLabels: {pod: c}
      tls: {enabled: true, source: existingSecret, existingSecret: certificate, plainListeners: false, interNode: false}
- old: {}
  new:
    broker:
      persistence: {size: 10Gi}
      resources: {requests: {cpu: 1000m, memory: 2Gi}, limits: {cpu: 2000m, memory: 2Gi}}
