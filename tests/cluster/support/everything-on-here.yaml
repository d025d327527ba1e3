# Overrides for the values of chart/ci/everything-on-values.yaml that the test cluster can't meet.
clusterDomain: cluster.local
broker:
  persistence:
    storageClass: folders # another test uses the case's class name
  replicas: 1 # saves CPU time; other tests cover several brokers
  podDisruptionBudget:
    maxUnavailable: 1
  image:
    pullPolicy: Never # there is no registry
  resources:
    requests:
      cpu: 100m
  extraInitContainers:
    - name: plugins
      image: registry.example.com/plugins:{{ .Chart.AppVersion }}
      args: [--help] # a stand-in that only has to start and exit
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop:
            - ALL
  terminationGracePeriodSeconds: 60 # a broker may wait for half of this when it stops
  service: # the test cluster has no load balancer
    type: NodePort
    loadBalancerClass: ""
    loadBalancerSourceRanges: []
workerDefaults:
  image:
    pullPolicy: Never
producer:
  rate: 2
  autoscaling:
    minReplicas: 2
    maxReplicas: 2 # fixes the count, even if another test installs metrics-server
  extraContainers:
    - name: tail
      image: ghcr.io/example/tail:1
      command: [tail, --follow, /dev/null] # without a file it would end at once
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        runAsNonRoot: true
        capabilities:
          drop: [ALL]
        seccompProfile:
          type: RuntimeDefault
      resources:
        requests:
          cpu: 10m
        limits:
          memory: 16Mi
consumer:
  replicas: 2
  podDisruptionBudget:
    minAvailable: 1
networkPolicy:
  dns: # the labels of the test cluster's DNS server
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: kube-system
      podSelector:
        matchLabels:
          k8s-app: kube-dns
