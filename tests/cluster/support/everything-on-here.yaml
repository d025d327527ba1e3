# What ci/everything-on-values.yaml asks of a cluster, where that of the tests has another or none.
clusterDomain: cluster.local
broker:
  persistence:
    storageClass: folders # another test has a class of the name
  replicas: 1 # others prove what several do, and two cores have little time for them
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
      args: [--help] # stands for what copies plugins: it runs, and ends
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop:
            - ALL
  terminationGracePeriodSeconds: 60 # a broker may take half of 300, times three, to be replaced
  service: # nobody would ever give a load balancer its address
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
    maxReplicas: 2 # their number is known, also where another test brings metrics-server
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
        limits:
          memory: 16Mi
consumer:
  replicas: 2
  podDisruptionBudget:
    minAvailable: 1
networkPolicy:
  dns: # as the names' server is known here
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: kube-system
      podSelector:
        matchLabels:
          k8s-app: kube-dns
