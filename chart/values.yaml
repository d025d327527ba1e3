# yaml-language-server: $schema=values.schema.json

# Replicas, resources, image and Secret come first: for the producer, the consumer and the broker.
# The name of an existing Secret or claim can be a template, such as "{{ .Release.Name }}-rabbitmq".

# A worker takes any key of `workerDefaults`, and overrides it: maps merge, null removes a key from
# a map, and lists other than envFrom replace. For example:
#   consumer: {replicas: 3, handler: "shop:app", envFrom: [{secretRef: {name: shop}}]}
producer:
  # -- (bool) Run this worker; null for workerDefaults.enabled
  enabled: null
  # -- (int) Number of pods; null for workerDefaults.replicas, which is 1
  replicas: null
  # -- Requests and limits, merged over workerDefaults.resources
  resources: {}
  # -- Image, such as {repository: shop, tag: "1.0"}; empty for workerDefaults.image. If it isn't
  # built on rabbitmq-workers, also set `framework: none`
  image: {}
  # -- (string) Secret with environment variables, including MQ_URL; null for
  # workerDefaults.existingSecret, or else a login that the chart makes
  existingSecret: null

consumer:
  # -- (bool) Run this worker; null for workerDefaults.enabled
  enabled: null
  # -- (int) Number of pods; null for workerDefaults.replicas, which is 1
  replicas: null
  # -- Requests and limits, merged over workerDefaults.resources
  resources: {}
  # -- Image, such as {repository: shop, tag: "1.0"}; empty for workerDefaults.image. If it isn't
  # built on rabbitmq-workers, also set `framework: none`
  image: {}
  # -- (string) Secret with environment variables, including MQ_URL; null for
  # workerDefaults.existingSecret, or else a login that the chart makes
  existingSecret: null

broker:
  # -- Run RabbitMQ in this release; set to false to use externalBroker
  enabled: true
  # -- (int) Number of brokers, which must be odd: 3 tolerate one failure, 5 tolerate two. An upgrade or
  # rollback that changes it moves the replicas of quorum queues and streams. With null, an install
  # has one broker, and an upgrade removes none
  replicas: null
  # -- Requests and limits. Unless you set it, the memory request is the limit (1Gi without one),
  # so that brokers aren't evicted first under memory pressure
  resources:
    requests:
      cpu: 250m
    limits:
      memory: 1Gi

  # The official image with the management plugin, which the probes need.
  image:
    # -- Registry
    registry: docker.io
    # -- Repository
    repository: library/rabbitmq
    # -- Tag; empty for this chart version's default
    tag: ""
    # -- Digest (sha256:...) to pin the image to
    digest: ""
    # -- When to pull: Always, IfNotPresent or Never
    pullPolicy: IfNotPresent

  auth:
    # -- Existing Secret with the keys password, worker-password and erlang-cookie. Argo CD needs one:
    # see docs/guides/chart/gitops.md. Password changes apply within two minutes
    existingSecret: ""
    # -- Administrator username
    username: admin
    # -- Administrator password; generated once if empty
    password: ""
    # -- Worker username. This user can publish, and read only its workers' queues
    workerUsername: worker
    # -- Worker password; generated once if empty
    workerPassword: ""
    # -- Username of KEDA's monitoring-only user, created if a worker's autoscaling.type is keda
    scalerUsername: scaler
    # -- KEDA's password; generated once if empty
    scalerPassword: ""
    # -- Shared secret that authenticates brokers to each other; generated once if empty. It also
    # gives an administrator's login, so guard it like that password
    erlangCookie: ""
    # Keys in the existing Secret. If worker and administrator share keys, they are one user.
    secretKeys:
      # -- Key of the administrator's name
      username: username
      # -- Key of the administrator's password
      password: password
      # -- Key of the worker username
      workerUsername: worker-username
      # -- Key of the worker password
      workerPassword: worker-password
      # -- Key of KEDA's username
      scalerUsername: scaler-username
      # -- Key of KEDA's password
      scalerPassword: scaler-password
      # -- Key of the Erlang cookie
      erlangCookie: erlang-cookie

  persistence:
    # -- Store messages on a volume. Without one, deleting the pod deletes its messages
    enabled: true
    # -- Size of each broker's volume: at least 3Gi, or 1.5 times the memory watermark if that is less
    size: 8Gi
    # -- The StorageClass of the volumes. If empty, the chart uses global.storageClass, then
    # global.defaultStorageClass, and then the cluster's default
    storageClass: ""
    # -- Access modes
    accessModes:
      - ReadWriteOnce
    # -- Labels of the volume claims. They cannot be changed after the install
    labels: {}
    # -- Annotations of the volume claims. They cannot be changed after the install
    annotations: {}
    # -- Existing volume claim to use; single broker only
    existingClaim: ""
    # -- Restore the brokers when installing: for each, in order, a claim's `dataSource`, such as
    # {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: monday-0}
    restoreFrom: []
    # What happens to the volume claims.
    retentionPolicy:
      # -- When the release is uninstalled: Retain or Delete
      whenDeleted: Retain
      # -- When the cluster is scaled down: Retain or Delete
      whenScaled: Retain

  tls:
    # -- Encrypt AMQP (port 5671), the management API (15671) and metrics (15691). The workers verify
    # the broker
    enabled: false
    # -- Certificate source: generated (once, by the chart), certManager or existingSecret
    source: generated
    # -- Secret with the broker certificate, if source is existingSecret
    existingSecret: ""
    # -- Secret with the workers' client certificate, if source is existingSecret and verifyClients
    # is on
    existingClientSecret: ""
    # The existing Secrets' keys.
    secretKeys:
      # -- Key of the certificate
      certificate: tls.crt
      # -- Key of its private key
      key: tls.key
      # -- Key of the CA certificate; empty for a publicly trusted CA
      ca: ca.crt
    # -- DNS names and IP addresses to add to the certificate, besides the Service names
    extraNames: []
    # -- Name to verify if the certificate doesn't cover the Service names, such as one from a
    # public CA
    serverName: ""
    # -- Lifetime of generated certificates in days
    validityDays: 3650
    certManager:
      issuerRef:
        # -- Issuer name. Use a private CA, because public CAs don't sign Service names
        name: ""
        # -- Issuer kind: Issuer, ClusterIssuer or an external issuer's kind
        kind: Issuer
        # -- Issuer API group
        group: cert-manager.io
      # -- Certificate lifetime
      duration: 2160h
      # -- How long before expiry to renew; brokers and workers reload certificates automatically
      renewBefore: 720h
    # -- Keep the plaintext ports open too
    plainListeners: false
    # -- Require AMQP clients to present a certificate from the same CA. The workers get one
    verifyClients: false
    # -- Encrypt traffic between brokers too. Changing this requires stopping all brokers
    interNode: true
    # -- Allowed TLS versions: tlsv1.3, tlsv1.2
    versions:
      - tlsv1.3
      - tlsv1.2

  # -- Memory use at which the broker blocks publishers: a percentage of the memory limit, such as
  # 60%, or a whole-number quantity. Up to 2Gi, it is also the minimum free disk space
  memoryWatermark: 60%
  # -- Plugins to enable in addition to management, Prometheus and peer discovery
  plugins: []
  # -- Ports for plugin protocols: a list of `name` and `port`, such as mqtt and 1883
  extraPorts: []
  # -- Path prefix for the management UI and API, such as /rabbitmq behind a proxy
  managementPath: ""
  # Additional definitions, such as an export from another broker.
  definitions:
    # -- Secret with additional definitions to import
    existingSecret: ""
    # -- Key of the definitions in that Secret
    secretKey: definitions.json
  # -- Extra lines for rabbitmq.conf, which override the chart's
  extraConfig: ""
  # -- Contents of advanced.config, as Erlang terms, for settings that rabbitmq.conf lacks. It goes
  # into ConfigMaps, so keep passwords out of it
  advancedConfig: ""
  # -- Environment variables: a value, or a map that becomes `valueFrom`
  env: {}
  # -- ConfigMaps and Secrets with environment variables, as in a container's envFrom
  envFrom: []
  # -- Sidecar containers. Helm evaluates templates in them, so escape each expression that is meant
  # for another program, such as Vault Agent: ``{{`{{ with secret "db" }}`}}``
  extraContainers: []
  # -- Extra init containers; supports templates
  extraInitContainers: []
  # -- Extra pod volumes; supports templates
  extraVolumes: []
  # -- Extra mounts for the broker container; supports templates
  extraVolumeMounts: []

  service:
    # -- Type of the Service that clients use: ClusterIP, NodePort or LoadBalancer
    type: ClusterIP
    # -- Ports to expose, by the names in nodePorts; all if empty. If set, the Service
    # `<fullname>-broker-external` gets them and these settings, and `<fullname>-broker` stays
    # inside the cluster
    ports: []
    # -- Annotations of that Service
    annotations: {}
    # -- Second Service name for the broker, such as that of an uninstalled broker; supports
    # templates
    alias: ""
    # -- Node ports by port name: amqp, management, metrics, amqps, management-tls, metrics-tls or a
    # name in extraPorts. Kubernetes assigns the rest. Use 30000 to 30085, which it assigns last
    nodePorts: {}
    # -- Class of the load balancer; empty for the cluster's default
    loadBalancerClass: ""
    # -- Address ranges that the load balancer allows, such as 10.0.0.0/8; all if empty
    loadBalancerSourceRanges: []
    # -- Cluster, or Local to preserve client addresses and serve only on nodes with a broker; empty
    # for the Kubernetes default
    externalTrafficPolicy: ""
    # -- SingleStack, PreferDualStack or RequireDualStack, also for the headless Service; empty for
    # the Kubernetes default
    ipFamilyPolicy: ""
    # -- IP families in order: IPv4, IPv6; empty for the cluster's default
    ipFamilies: []

  preflight:
    # -- Before an upgrade restarts the brokers, run a Job in which RabbitMQ reads its new
    # configuration on its new image
    enabled: true
    # -- Seconds for that Job, including the image's download. Keep it below Helm's `--timeout`
    timeoutSeconds: 120
  upgradeGuard:
    # -- Before a RabbitMQ upgrade, run a Job that rejects unsupported version jumps and disabled
    # feature flags
    enabled: true
    # -- RabbitMQ version in the image, such as 4.3.6; needed only if the tag doesn't start with it
    version: ""
  # -- Allow an upgrade to add this broker to a release that has another chart's RabbitMQ. Its
  # queues, users and messages don't carry over
  allowOtherBroker: false
  podDisruptionBudget:
    # -- Limit how many brokers a node drain can evict at a time, if there are several
    enabled: true
    # -- Maximum unavailable brokers; a majority must stay up
    maxUnavailable: 1
    # -- When a broker that is not ready may be evicted: IfHealthyBudget or AlwaysAllow
    unhealthyPodEvictionPolicy: IfHealthyBudget
  # -- Startup probe; null to disable. Calls the broker's HTTP health check unless you set httpGet,
  # exec, tcpSocket or grpc
  startupProbe:
    periodSeconds: 5
    timeoutSeconds: 5
    failureThreshold: 120
  # -- Readiness probe, with the same default check; null to disable
  readinessProbe:
    periodSeconds: 5
    timeoutSeconds: 5
  # -- Liveness probe of the AMQP port; disabled if empty. RabbitMQ advises against one,
  # because killing a busy broker only adds to its load
  livenessProbe: {}
  # -- Seconds a broker has to stop: half to wait for a quorum without it, a quarter to hand over
  # its queues
  terminationGracePeriodSeconds: 120

  serviceAccount:
    # -- Create a ServiceAccount
    create: true
    # -- ServiceAccount name; if empty, derived from the component, or `default` if none is created
    name: ""
    # -- Annotations of the ServiceAccount
    annotations: {}
    # -- Mount the token so that your code can call the Kubernetes API; the chart doesn't need it
    automount: false
  # -- Annotations of the StatefulSet
  annotations: {}
  # -- Labels of the pods
  podLabels: {}
  # -- Annotations of the pods. The defaults ask Istio and Linkerd for a native sidecar, which runs
  # before init containers and lets Jobs end. We don't test with a mesh
  podAnnotations: &nativeSidecar
    sidecar.istio.io/nativeSidecar: "true"
    config.alpha.linkerd.io/proxy-enable-native-sidecar: "true"
  # -- Security context of the pods; 999 is the image's own user
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 999
    runAsGroup: 999
    fsGroup: 999
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile:
      type: RuntimeDefault
  # -- Security context of the container
  securityContext: &restricted
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    capabilities:
      drop:
        - ALL
  # -- Labels that a node must have
  nodeSelector: {}
  # -- Taints that the pods tolerate
  tolerations: []
  # -- Affinity; overrides podAntiAffinity
  affinity: {}
  podAntiAffinity:
    # -- Keep brokers apart: soft (preferred), hard (required) or none
    preset: soft
    # -- Node label to spread brokers across
    topologyKey: kubernetes.io/hostname
  # -- Topology spread constraints; labelSelector defaults to the brokers
  topologySpreadConstraints: []
  # -- Priority class of the pods
  priorityClassName: ""
  # -- Lines for the pods' /etc/hosts: a list of `ip` and `hostnames`
  hostAliases: []
  # -- The pods' DNS settings, as in a pod's dnsConfig
  dnsConfig: {}
  # -- The pods' DNS policy, such as None to use only dnsConfig. If empty, Kubernetes uses
  # ClusterFirst
  dnsPolicy: ""
  # -- The RuntimeClass of the brokers' pods, such as gvisor
  runtimeClassName: ""
  # -- Any other fields of the pod spec, such as {schedulerName: volcano}. Only the brokers' pods
  # get them. The chart refuses a field that it sets itself or has a value for. If you mistype a
  # field, Helm 4 refuses it, but Helm 3 drops it with a warning
  extraPodSpec: {}

# Defaults for every queue. Besides the keys below, it takes `arguments` and the limits of an entry
# of `queues`, which apply to each queue whose type has them. Unused with an external broker.
queueDefaults:
  # -- quorum (replicated), classic (on one broker) or stream (an append-only log)
  type: quorum
  deadLetter:
    # -- Move rejected messages and those over the limit to `<name>.dead` instead of dropping them
    enabled: true

# The reconciler keeps the broker as these say. `vhost` defaults to `/`. An entry that you remove
# leaves the broker too, except for queues, exchanges and virtual hosts, which others may need.
# -- Virtual hosts in addition to `/`
vhosts: []
# -- Queues by name. One that a worker names needs no entry. See docs/guides/chart/queues.md
queues: {}
#  orders:
#    bindings: {shop: [order.*]}
#    maxLength: 100000

# -- Exchanges by name: `type` (direct, fanout, topic, headers, or a plugin's), `bindings` (routing
# keys by source exchange), `arguments`, `vhost`
exchanges: {}
#  shop: {type: topic}

# -- Policies by name: `pattern`, `applyTo`, `priority`, `definition`, `vhost`. The chart sets queue
# limits with policies of priority 0
policies: {}
# -- Application users by name: `tags`, `permissions` by virtual host, `username`, `password`
# (generated once if empty) or `existingSecret` and `secretKeys`
users: {}
#  web:
#    permissions:
#      /: {write: ^shop$}

# -- More workers by name. Each sets its `role`, producer or consumer, and any key of workerDefaults
workers: {}
#  billing:
#    role: consumer
#    queues: [orders]
#    replicas: 2

# -- The app's periodic handlers by name, as `workers values` prints them: `schedule`, `timeZone`
# (UTC by default) and `queue`. Each is a CronJob that publishes one message
schedules: {}

# What every worker gets unless it sets its own.
workerDefaults:
  # -- Run the worker
  enabled: true
  # -- Number of pods, unless autoscaling sets it
  replicas: 1
  # -- Requests and limits. Unless you set a memory request, a worker requests as much memory as its
  # limit. With the default limit of 256Mi, or with no limit, it requests 64Mi
  resources:
    requests:
      cpu: 50m
    limits:
      memory: 256Mi
  # With no registry, tag or digest, the workers start from reconciler.image and install `workers`
  # from the chart. That is for trying things out; in production, use an image. A worker that
  # sets its own repository inherits nothing from this image, and needs a tag or a digest.
  image:
    # -- Registry
    registry: ""
    # -- Repository
    repository: rabbitmq-workers
    # -- Tag; empty for this chart version's default
    tag: ""
    # -- Digest (sha256:...) to pin the image to
    digest: ""
    # -- When to pull: Always, IfNotPresent or Never
    pullPolicy: IfNotPresent
  # -- rabbitmq-workers, or none to run the image's own program with the variables MQ_URL, MQ_QUEUE
  # and MQ_CH. See docs/getting-started/own-images.md
  framework: rabbitmq-workers
  # -- With framework none, the container's command; empty for the image's entrypoint
  command: []
  # -- With framework none, the container's arguments; empty for the image's
  args: []
  # -- With framework none, the container's ports, such as [{name: metrics, containerPort: 9090}].
  # monitoring.podMonitor scrapes the one named metrics
  ports: []
  # -- Environment variables: a value, or a map that becomes `valueFrom`
  env: {}
  # -- ConfigMaps and Secrets with environment variables, as in a container's envFrom. A worker's own
  # are added to the shared ones. They can't override a Python worker's handler, source, queues or
  # their options; `env` can
  envFrom: []
  # -- The queue's virtual host; defaults to the one in `queues` or the external URL, then `/`
  vhost: ""
  # -- Key in `users` of this worker's own login, which gains the permissions that the worker needs;
  # empty for the workers' shared user. `framework: none` can't use that one, so on the chart's broker
  # it needs this value or existingSecret
  user: ""
  # -- Secret with environment variables, including MQ_URL, to use instead of the chart's. Like
  # envFrom, it can't override a Python worker's handler, source, queues or their options
  existingSecret: ""

  ## Code. All workers share these three values, so a single worker cannot set them.

  code:
    # -- Your code: a map of relative paths, such as shop/models.py, to texts. All workers can
    # import it, and install its requirements.txt at start-up. `workers values` prints this map.
    # About 230 KiB of Python fit
    files: {}
  # Where pods get the packages that they install at start-up.
  packageIndex:
    # -- URL of a Python package index, such as https://packages.example.com/simple; empty for PyPI
    url: ""
    # -- Secret with the index's `username` and `password`
    existingSecret: ""
  # -- Before an install or upgrade, run a Job that checks the syntax of code.files. It uses the
  # namespace's default ServiceAccount
  checkCode: true

  ## Consumers only.

  # -- A rabbitmq_workers.App as module:app, or a function to call for each message as module:function
  handler: sample_workers.consumer:handle
  # -- Queues to consume from. The chart declares them, except on an external broker
  queues: [test]
  # -- Concurrent handlers per pod; 0 for 1, or 100 with an async handler
  concurrency: 0
  # -- Maximum unacknowledged messages per pod; 0 for 4 x concurrency, or 2 x concurrency x batch.
  # Raise it if your handler takes less than a millisecond
  prefetch: 0
  # -- Where handlers run: threads, or processes for CPU-bound work
  pool: threads
  # -- Seconds that a handler may run before its message counts as failed; 0 for no limit
  timeoutSeconds: 0
  # -- Maximum batch size for a batch handler; 0 for 50, or half of prefetch if that is less
  batch: 0
  # -- Seconds to wait for a batch to fill
  batchWaitSeconds: 0.1
  # -- (int) Retries before a message is dead-lettered; -1 for no limit, null for 10
  retries: null
  # -- Seconds before each retry, of which the last repeats; empty for [5, 5, 60, 60, 60, 600]
  backoffSeconds: []
  # -- Messages after which a process of the pool is replaced; 0 for never
  maxMessagesPerProcess: 0

  ## Producers only.

  # -- Queue to publish to. The chart declares it, except on an external broker
  queue: test
  # -- A generator that yields the messages to publish, as module:function. The default yields Hello
  # World messages. A finite source starts over unless kind is Job
  source: sample_workers.producer:greetings
  # -- Messages per second per pod; 0 for as fast as the broker confirms
  rate: 1
  # -- Deployment, or Job for a finite source. A Job runs once, and again after an upgrade that
  # changes its pods
  kind: Deployment
  # -- Maximum unconfirmed messages
  maxUnconfirmed: 500
  # -- Maximum body size, in bytes or as a quantity; must not exceed RabbitMQ's max_message_size
  maxBody: 16Mi

  ## Logs and connections.

  # -- Log level: debug, info, warning or error
  logLevel: info
  # -- Log format: json or human
  logFormat: json
  # -- Add a W3C trace context to each message and include it in logs
  trace: false
  # -- Heartbeat timeout in seconds; heartbeats are sent at half this interval
  heartbeatSeconds: 10
  # -- Seconds to wait for a broker host before trying the next
  connectTimeoutSeconds: 10

  ## Scaling and pods.

  autoscaling:
    # -- Autoscaler: none (use `replicas`), hpa (CPU or custom metrics) or keda (queue length;
    # consumers only)
    type: none
    # -- Minimum number of pods; 0 requires keda
    minReplicas: 1
    # -- Maximum number of pods
    maxReplicas: 10
    # -- How fast to scale up and down, as in a HorizontalPodAutoscaler
    behavior: {}
    hpa:
      # -- Target CPU use, as a percentage of resources.requests.cpu
      targetCPUUtilizationPercentage: 80
      # -- (int) Also scale on memory, with this target as a percentage of the memory request
      targetMemoryUtilizationPercentage: null
      # -- Metrics to use instead of CPU, as in a HorizontalPodAutoscaler
      metrics: []
    # KEDA polls the management API, where queue length includes unacknowledged messages, so the
    # last busy consumer isn't scaled down. Messages in delay queues don't count.
    # With several queues, the one that needs the most pods decides.
    keda:
      # -- Metric to scale on: QueueLength (messages), MessageRate or DeliverGetRate (messages per
      # second)
      mode: QueueLength
      # -- Target value per pod
      value: 100
      # -- Start the first pod when the metric exceeds this value, if minReplicas is 0
      activationValue: 0
      # -- Polling interval in seconds
      pollingInterval: 15
      # -- Idle seconds before scaling to zero, if minReplicas is 0
      cooldownPeriod: 300
      # -- Run `replicas` pods after `failureThreshold` failed polls of the broker
      fallback: {}
      # -- More triggers, as in a ScaledObject
      triggers: []
      # -- TriggerAuthentication to use instead of the chart's; required for an external broker
      authentication: ""
      # -- Management API URL with the virtual host, such as https://host:15671/orders. Defaults to
      # this release's broker; required for an external broker
      managementUrl: ""
  podDisruptionBudget:
    # -- Limit how many pods a node drain can evict at a time
    enabled: false
    # -- Minimum available pods, as a number or a percentage such as 50%; empty to use
    # maxUnavailable
    minAvailable: ""
    # -- Maximum unavailable pods, as a number or a percentage
    maxUnavailable: 1
  # -- Startup probe; null to disable. Calls /livez unless you set httpGet, exec, tcpSocket or grpc
  startupProbe:
    periodSeconds: 1
    failureThreshold: 300
  # -- Readiness probe; null to disable. Defaults to /readyz, which checks that messages can flow
  readinessProbe:
    periodSeconds: 5
    timeoutSeconds: 2
  # -- Liveness probe; null to disable. Defaults to /livez, which checks that the I/O loop is
  # running, with or without a broker
  livenessProbe:
    periodSeconds: 10
    timeoutSeconds: 5
  # -- Seconds a pod has to drain before it is killed; allow more than your slowest message takes
  terminationGracePeriodSeconds: 30
  # -- Sidecar containers. Helm evaluates templates in them, so escape each expression that is meant
  # for another program, such as Vault Agent: ``{{`{{ with secret "db" }}`}}``
  extraContainers: []
  # -- Init containers, started before the worker waits for the broker. Set restartPolicy Always for
  # a sidecar; supports templates
  extraInitContainers: []
  # -- Extra pod volumes; supports templates
  extraVolumes: []
  # -- Extra mounts for the worker container; supports templates
  extraVolumeMounts: []
  # -- Rollout strategy, as in a Deployment
  strategy: {}
  # -- (int) How many seconds a new pod must stay ready before a rollout continues. The default is
  # 0, or 15 for a worker without a readiness probe
  minReadySeconds: null
  # -- (int) How many seconds a rollout may stall before Kubernetes reports it as failed. The
  # default is 600
  progressDeadlineSeconds: null
  # -- (int) How many old ReplicaSets the Deployment keeps. The default is 10
  revisionHistoryLimit: null
  # -- Labels of the worker's Deployment or Job. To label its pods, use podLabels
  labels: {}
  # -- Annotations of the Deployment
  annotations: {}
  serviceAccount:
    # -- Create a ServiceAccount
    create: true
    # -- ServiceAccount name; if empty, derived from the component, or `default` if none is created
    name: ""
    # -- Annotations of the ServiceAccount
    annotations: {}
    # -- Mount the token so that your code can call the Kubernetes API; the chart doesn't need it
    automount: false
  # -- Labels of the pods
  podLabels: {}
  # -- Annotations of the pods. The defaults ask Istio and Linkerd for a native sidecar
  podAnnotations: *nativeSidecar
  # -- Security context of the pods
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    seccompProfile:
      type: RuntimeDefault
  # -- Security context of the container
  securityContext: *restricted
  # -- Labels that a node must have
  nodeSelector: {}
  # -- Taints that the pods tolerate
  tolerations: []
  # -- Affinity
  affinity: {}
  # -- Topology spread constraints; labelSelector defaults to this worker's pods
  topologySpreadConstraints: []
  # -- Priority class of the pods
  priorityClassName: ""
  # -- Entries for the pods' /etc/hosts, such as [{ip: 10.0.0.5, hostnames: [mq.internal]}].
  # Schedules and `helm test` also use a worker's hostAliases, dnsConfig and dnsPolicy. With an
  # external broker, so do the reconciler and its hooks
  hostAliases: []
  # -- The pods' DNS settings, such as {searches: [corp.example.com]}
  dnsConfig: {}
  # -- The pods' DNS policy, such as None to use only dnsConfig. If empty, Kubernetes uses
  # ClusterFirst
  dnsPolicy: ""
  # -- The RuntimeClass of the worker's pods, such as nvidia. Schedules, hooks and `helm test` don't
  # use it
  runtimeClassName: ""
  # -- Lifecycle hooks of the worker's container, such as {preStop: {exec: {command: [sleep,
  # "5"]}}}. The time that preStop takes counts towards terminationGracePeriodSeconds
  lifecycle: {}
  # -- Any other fields of the pod spec, such as {schedulerName: volcano}. Only the worker's own
  # pods get them. The chart refuses a field that it sets itself or has a value for. If you mistype
  # a field, Helm 4 refuses it, but Helm 3 drops it with a warning
  extraPodSpec: {}

# The broker to use when broker.enabled is false.
externalBroker:
  # -- Percent-encoded broker URL: amqp://user:password@host:5672/vhost. List several hosts as
  # host,other:5672. Credentials missing from the URL come from existingSecret
  url: ""
  # -- Secret with the username and password, or with the full URL if `url` is empty
  existingSecret: ""
  secretKeys:
    # -- Key of the full URL
    url: MQ_URL
    # -- Key of the username
    username: username
    # -- Key of the password
    password: password
  # With a login for the management API, the release declares its queues there, in the virtual host
  # of the URL above. See docs/guides/chart/shared-broker.md.
  management:
    # -- Secret with the login of a user that has the tag policymaker; empty to declare nothing
    existingSecret: ""
    # -- URL of the management API, such as https://broker:15671; empty for the one in the Secret
    url: ""
    secretKeys:
      # -- Key of the URL
      url: management_url
      # -- Key of the username
      username: username
      # -- Key of the password
      password: password
    # -- Priority of the queues' policies. A queue obeys only the highest policy that matches it
    policyPriority: 100
  # For amqps:// and https:// URLs.
  tls:
    # -- Secret with the broker's CA certificate, unless the CA is publicly trusted
    existingSecret: ""
    secretKeys:
      # -- Key of the CA certificate
      ca: ca.crt
      # -- Key of the workers' client certificate; empty for none
      certificate: ""
      # -- Key of that certificate's private key
      key: ""
    # -- Name to verify in the broker's certificate, if it differs from the URL's host
    serverName: ""

# Makes the broker match the values, and runs Helm's hooks and `doctor`. Its pods take their security
# contexts, node affinity, priority class and DNS settings from `broker`. With an external broker,
# any DNS setting that `broker` leaves empty comes from the first enabled worker.
reconciler:
  # Any image with Python 3.11 or newer as `python3`. Workers without an image also start from it,
  # and need its pip.
  image:
    # -- Registry
    registry: docker.io
    # -- Repository
    repository: library/python
    # -- Tag; empty for this chart version's default
    tag: ""
    # -- Digest (sha256:...) to pin the image to
    digest: ""
    # -- When to pull: Always, IfNotPresent or Never
    pullPolicy: IfNotPresent
  # -- Seconds that an install, upgrade or rollback waits for the brokers to be ready and to match
  # the values. Keep it 30 seconds or more below Helm's `--timeout`, so that Helm can print the reason
  timeoutSeconds: 240
  # -- Requests and limits, also of the hooks, including the syntax check, and of `schedules`
  resources:
    requests:
      cpu: 10m
      memory: 64Mi
    limits:
      memory: 256Mi
  # -- Labels of the pods
  podLabels: {}
  # -- Annotations of the pods. The defaults ask Istio and Linkerd for a native sidecar
  podAnnotations: *nativeSidecar
  # -- Labels that a node must have; empty for broker.nodeSelector
  nodeSelector: {}
  # -- Taints that the pods tolerate; empty for broker.tolerations
  tolerations: []

# Monitors and rules need the Prometheus operator.
monitoring:
  serviceMonitor:
    # -- Scrape the brokers and the reconciler
    enabled: false
    # -- Labels that Prometheus uses to select the ServiceMonitor
    labels: {}
    # -- Annotations of the ServiceMonitor
    annotations: {}
    # -- How often to scrape
    interval: 30s
    # -- Scrape timeout; must not exceed the interval
    scrapeTimeout: 10s
    detailed:
      # -- Also scrape per-queue metrics from /metrics/detailed
      enabled: true
      # -- RabbitMQ metric families to scrape per queue
      families:
        - queue_coarse_metrics
        - queue_consumer_count
        - queue_delivery_metrics
      # -- Virtual hosts to scrape; all if empty
      vhosts: []
    # -- Target relabeling rules, as in a ServiceMonitor
    relabelings: []
    # -- Metric relabeling rules, as in a ServiceMonitor
    metricRelabelings: []
  podMonitor:
    # -- Scrape the workers
    enabled: false
    # -- Labels that Prometheus uses to select the PodMonitor
    labels: {}
    # -- Annotations of the PodMonitor
    annotations: {}
    # -- How often to scrape
    interval: 30s
    # -- Scrape timeout; must not exceed the interval
    scrapeTimeout: 10s
    # -- Target relabeling rules, as in a PodMonitor
    relabelings: []
    # -- Metric relabeling rules, as in a PodMonitor
    metricRelabelings: []
  prometheusRule:
    # -- Install alerts on the broker and the workers; docs/operations/alerts.md describes each
    enabled: false
    # -- Labels that Prometheus uses to select the PrometheusRule
    labels: {}
    # -- Annotations of the PrometheusRule
    annotations: {}
    # -- Labels added to every alert, for routing. They override its `namespace` and `release`
    alertLabels: {}
    # -- Runbook URL; each alert appends its name as the anchor
    runbookUrl: docs/operations/alerts.md
    # -- Overrides by alert name: `enabled`, `severity`, `for`, `threshold`
    alerts: {}
    # -- Extra rule groups, as in a PrometheusRule
    extraGroups: []
    selectors:
      # -- Label matchers for broker metrics, such as job="rabbitmq"; empty to match the
      # ServiceMonitor
      broker: ""
      # -- Label matchers for the reconciler's metrics; empty to match its ServiceMonitor
      reconciler: ""
      # -- Label matchers for worker metrics; empty to match the PodMonitor. The `worker` label must
      # identify the worker
      workers: ""
  dashboards:
    # -- Install dashboards for Grafana's sidecar. They cover all releases, so enable them in only
    # one
    enabled: false
    # -- Labels that the sidecar uses to select the dashboard ConfigMaps
    labels:
      grafana_dashboard: "1"
    # -- Annotations of their ConfigMaps, such as the sidecar's grafana_folder
    annotations: {}

networkPolicy:
  # -- Deny all traffic to and from the release's pods except workers to brokers, between brokers,
  # DNS and the rules below. Needs a network plugin that enforces policies
  enabled: false
  # Allowed incoming traffic: lists of peers, like `from` in a NetworkPolicy.
  from:
    # -- Peers allowed to use AMQP, in addition to the release's workers
    amqp: []
    # -- Peers allowed to use the management UI and API, such as an Ingress controller, a gateway or
    # KEDA
    management: []
    # -- Peers allowed to scrape metrics, such as Prometheus
    metrics: []
    # -- Peers allowed to use broker.extraPorts
    extraPorts: []
  # -- Peers that serve DNS, on port 53 or 5353. If empty, any destination: no selector matches
  # NodeLocal DNS, whose address differs between clusters
  dns: []
  externalBroker:
    # -- Peers that host the external broker; any destination if empty
    to: []
    # -- Ports of the external broker
    ports:
      - 5671
      - 5672
    # -- Ports of its management API, which only the reconciler and its hooks may reach
    managementPorts:
      - 443
      - 15671
      - 15672
  # Additional outgoing traffic: lists of rules, like `egress` in a NetworkPolicy.
  egress:
    # -- Egress rules for the brokers, the reconciler and its hooks, such as for federation, LDAP
    # or a mesh's control plane
    broker: []
    # -- Egress rules for workers, such as for the package index or services that your handlers call
    workers: []

ingress:
  # -- Expose the management UI through an Ingress
  enabled: false
  # -- Class of the Ingress; empty for the cluster's default
  className: ""
  # -- Annotations of the Ingress. With broker.tls.enabled and no plainListeners, the backend speaks only
  # HTTPS. Tell your controller so, as with `nginx.ingress.kubernetes.io/backend-protocol: HTTPS`
  annotations: {}
  # -- Hosts of the management UI. Each is a hostname, or a map such as {host: mq.example.com,
  # paths: [{path: /, pathType: Prefix}]}. The default path is broker.managementPath, where the
  # broker serves the UI
  hosts: []
  # -- Certificates: a list of `secretName` and `hosts`
  tls: []

httpRoute:
  # -- Expose the management UI through a Gateway API HTTPRoute. With broker.tls.enabled and no
  # plainListeners, the backend speaks only HTTPS, so add a BackendTLSPolicy
  enabled: false
  # -- Annotations of the HTTPRoute
  annotations: {}
  # -- Gateways to attach to, as in an HTTPRoute
  parentRefs: []
  # -- Hostnames for the UI; defaults to the gateway's
  hostnames: []

tests:
  # -- Have `helm test` run `doctor` and send one message
  enabled: true
  # -- Queue for that message, which no worker may use. Empty for test.helm-test, or with
  # externalBroker.management for a name of the release's own
  queue: ""

# -- Settings that a parent chart shares with its subcharts
global:
  # -- A mirror that replaces the host of every image, and keeps its path. An image on the mirror's
  # own host stays as it is, and so do those of your extra containers
  imageRegistry: ""
  # -- Image pull Secrets added to imagePullSecrets: names, or a list of `name: SECRET`
  imagePullSecrets: []
  # -- The StorageClass of the brokers' volumes, unless broker.persistence.storageClass names one.
  # As in Bitnami's charts, "-" asks for volumes without a class
  storageClass: ""
  # -- Like global.storageClass, but used only if that value is empty too
  defaultStorageClass: ""
  compatibility:
    openshift:
      # -- Remove the pods' user and group ids, which OpenShift assigns itself: auto (on OpenShift),
      # force or disabled
      adaptSecurityContext: auto

# -- Override the chart name in object names and the app.kubernetes.io/name label
nameOverride: ""
# -- Prefix of every object's name; derived from the release and chart names if empty
fullnameOverride: ""
# -- Labels for every object and pod
commonLabels: {}
# -- Annotations for every object and pod
commonAnnotations: {}
# -- Image pull Secrets: names, or a list of `name: SECRET`
imagePullSecrets: []
# -- The cluster's DNS domain; brokers find each other by their full names
clusterDomain: cluster.local
# -- Log the ids of confirmed and handled messages, to verify that none were lost
audit: false
# -- Extra objects to install, as maps or YAML strings; supports templates, so escape those for other
# programs as in docs/guides/chart/secrets.md. The default namespace is the release's
extraObjects: []
