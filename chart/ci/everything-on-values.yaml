# Overrides as many defaults as possible.
global:
  imageRegistry: registry.example.com
  imagePullSecrets:
    - name: shared-registry
nameOverride: messaging
fullnameOverride: orders
commonLabels:
  team: orders
commonAnnotations:
  example.com/owner: orders
imagePullSecrets:
  - name: registry
clusterDomain: cluster.example
audit: true
extraObjects:
  - apiVersion: v1
    kind: ConfigMap
    metadata:
      name: '{{ include "rabbitmq-workers.fullname" . }}-runbook'
    data:
      brokers: "{{ .Values.broker.replicas }}"
  - |
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: {{ .Release.Name }}-plugins
    data:
      {{- range $name := list "small" "large" }}
      {{ $name }}: "1"
      {{- end }}
queues:
  orders.new:
    deliveryLimit: 5
    deadLetter:
      enabled: true
  orders.urgent:
    backoffSeconds: [1, 30]
    maxMessagesPerProcess: 1000
queueDefaults:
  deliveryLimit: 5
broker:
  replicas: 5
  image:
    repository: mirror/rabbitmq
    tag: 4.3.6-management
    digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    pullPolicy: Always
  auth:
    username: root@orders
    password: 'quote " backslash \ hash # at @ slash / percent % plus + ümlaut'
    workerUsername: worker@orders
    workerPassword: "quote ' dollar $HOME tick ` colon : star * and space"
    scalerUsername: keda@orders
    scalerPassword: keda password
    erlangCookie: ORDERSCOOKIE
  persistence:
    size: 20Gi
    storageClass: fast
    accessModes:
      - ReadWriteOncePod
    labels:
      backup: nightly
    annotations:
      example.com/snapshots: "7"
    retentionPolicy:
      whenDeleted: Delete
      whenScaled: Delete
  memoryWatermark: 1200Mi
  resources:
    requests:
      cpu: "1"
      memory: 2.5Gi
    limits:
      cpu: "2"
      memory: 2.5Gi
  plugins:
    - rabbitmq_shovel
    - rabbitmq_shovel_management
    - rabbitmq_mqtt
  extraPorts:
    - name: mqtt
      port: 1883
  definitions:
    existingSecret: orders-definitions
    secretKey: load_definition.json
  startupProbe:
    failureThreshold: 600
  readinessProbe:
    periodSeconds: 10
  livenessProbe:
    periodSeconds: 60
    timeoutSeconds: 30
    failureThreshold: 10
  advancedConfig: |
    [{rabbit, [{tcp_listen_options, [{backlog, 4096}]}]}].
  envFrom:
    - configMapRef:
        name: proxies
  extraContainers:
    - name: tail
      image: registry.example.com/tail:1
      args: ["{{ .Release.Name }}"]
      securityContext: &beside
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop:
            - ALL
  extraInitContainers:
    - name: plugins
      image: registry.example.com/plugins:{{ .Chart.AppVersion }}
      securityContext: *beside
  extraVolumes:
    - name: plugins
      configMap:
        name: "{{ .Release.Name }}-plugins"
  extraVolumeMounts:
    - name: plugins
      mountPath: /plugins
  extraConfig: |
    log.console.level = warning
    heartbeat = 20
  env:
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: +S 2:2
  service:
    type: LoadBalancer
    annotations:
      example.com/internal: "true"
    alias: old-rabbitmq
    nodePorts:
      amqp: 30072
    loadBalancerClass: example.com/internal
    loadBalancerSourceRanges:
      - 10.0.0.0/8
    externalTrafficPolicy: Local
  podDisruptionBudget:
    maxUnavailable: 2
    unhealthyPodEvictionPolicy: AlwaysAllow
  annotations:
    example.com/reviewed: "2026-11-24"
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: topology.kubernetes.io/zone
      whenUnsatisfiable: ScheduleAnyway
  priorityClassName: messaging
  hostAliases:
    - ip: 10.1.2.3
      hostnames:
        - ldap.example.com
  dnsConfig:
    options:
      - name: ndots
        value: "2"
  terminationGracePeriodSeconds: 300
  serviceAccount:
    name: orders-rabbitmq
    annotations:
      example.com/role: broker
  podLabels:
    tier: messaging
  podAnnotations:
    example.com/backup: data
  nodeSelector:
    disk: ssd
  tolerations:
    - key: dedicated
      operator: Equal
      value: messaging
      effect: NoSchedule
  affinity: &zones
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: topology.kubernetes.io/zone
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: messaging
workerDefaults:
  image:
    registry: ghcr.io
    repository: example/workers
    tag: 1.2.3
    pullPolicy: Always
  code:
    files:
      orders.py: |
        from rabbitmq_workers import Message


        def read(start=1):
            while True:
                yield f"order {start}"
                start += 1


        def handle(messages: list[Message]) -> None:
            print(len(messages))
  logLevel: debug
  logFormat: human
  heartbeatSeconds: 30
  connectTimeoutSeconds: 7.5
  trace: true
producer:
  replicas: 2
  rate: 2.5
  source: orders:read
  maxUnconfirmed: 1000
  maxBody: 1000k
  queue: orders.urgent
  image:
    registry: ghcr.io
    repository: example/producer
    tag: 1.2.4
    digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    pullPolicy: Never
  envFrom:
    - configMapRef:
        name: orders-environment
        optional: true
  autoscaling:
    type: hpa
    minReplicas: 3
    maxReplicas: 6
    behavior:
      scaleUp:
        stabilizationWindowSeconds: 30
    hpa:
      targetCPUUtilizationPercentage: 70
  podDisruptionBudget:
    enabled: true
    maxUnavailable: 25%
  startupProbe:
    failureThreshold: 120
  readinessProbe:
    periodSeconds: 2
  livenessProbe:
    exec:
      command: [cat, /dev/null]
    timeoutSeconds: 5
  extraContainers:
    - name: tail
      image: ghcr.io/example/tail:1
      command: [tail]
      securityContext: &restricted
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        runAsNonRoot: true
        capabilities:
          drop: [ALL]
        seccompProfile:
          type: RuntimeDefault
      resources: &little
        requests:
          cpu: 10m
        limits:
          memory: 16Mi
  extraInitContainers:
    - name: prepare
      image: ghcr.io/example/prepare:1
      command: [tail]
      securityContext: *restricted
      resources: *little
  extraVolumes: &scratch
    - name: scratch
      emptyDir: {}
  extraVolumeMounts: &scratchMount
    - name: scratch
      mountPath: /scratch
  strategy:
    rollingUpdate:
      maxSurge: 100%
      maxUnavailable: 0
  annotations:
    example.com/reload: "true"
  env:
    NODE_NAME:
      fieldRef:
        fieldPath: spec.nodeName
  resources:
    requests:
      cpu: 100m
      memory: 128Mi
    limits:
      cpu: "1"
      memory: 512Mi
  terminationGracePeriodSeconds: 60
  serviceAccount:
    create: false
    name: workers
  podLabels:
    tier: work
  podAnnotations:
    example.com/scrape: "true"
  podSecurityContext:
    runAsUser: 20001
  nodeSelector:
    disk: any
  tolerations:
    - key: spot
      operator: Exists
  affinity: *zones
  topologySpreadConstraints: &spread
    - topologyKey: topology.kubernetes.io/zone
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway
  priorityClassName: messaging
consumer:
  replicas: 4
  prefetch: 300
  concurrency: 4
  pool: processes
  timeoutSeconds: 300
  batch: 50
  batchWaitSeconds: 0.5
  handler: orders:handle
  queues: [orders.urgent]
  extraContainers: []
  extraVolumes: *scratch
  extraVolumeMounts: *scratchMount
  livenessProbe: null
  podDisruptionBudget:
    enabled: true
    minAvailable: 2
  topologySpreadConstraints: *spread
  priorityClassName: messaging
  strategy:
    type: Recreate
  annotations:
    example.com/reload: "true"
  env:
    LANGUAGE: de
  terminationGracePeriodSeconds: 90
  serviceAccount:
    annotations:
      example.com/role: consumer
  podLabels:
    tier: work
monitoring:
  serviceMonitor:
    enabled: true
    labels: &found
      prometheus: main
    annotations: &noted
      example.com/owner: watchers
    interval: 1m
    scrapeTimeout: 20s
    detailed:
      families:
        - queue_coarse_metrics
        - queue_consumer_count
        - connection_churn_metrics
      vhosts:
        - /
    relabelings: &relabelings
      - sourceLabels: [__meta_kubernetes_pod_node_name]
        targetLabel: node
    metricRelabelings: &metricRelabelings
      - sourceLabels: [__name__]
        regex: erlang_.*
        action: drop
  podMonitor:
    enabled: true
    labels: *found
    annotations: *noted
    interval: 1m
    scrapeTimeout: 20s
    relabelings: *relabelings
    metricRelabelings: *metricRelabelings
  prometheusRule:
    enabled: true
    labels: *found
    annotations: *noted
    alertLabels:
      team: orders
    runbookUrl: https://runbooks.example.com/rabbitmq
    alerts:
      RabbitMQQueueBacklog:
        severity: critical
        for: 30m
        threshold: 250000
      RabbitMQConnectionChurn:
        enabled: false
    extraGroups:
      - name: orders
        rules:
          - record: orders:confirmed:rate5m
            expr: sum(rate(workers_confirmed_total[5m]))
    selectors:
      broker: job="rabbitmq"
      workers: job="workers"
  dashboards:
    enabled: true
    labels:
      dashboards: main
    annotations:
      grafana_folder: Messaging
networkPolicy:
  enabled: true
  from:
    amqp:
      - ipBlock:
          cidr: 10.1.0.0/16
    management: &gateway
      - namespaceSelector:
          matchLabels:
            kubernetes.io/metadata.name: gateway
    extraPorts:
      - ipBlock:
          cidr: 10.3.0.0/16
    metrics:
      - namespaceSelector:
          matchLabels:
            kubernetes.io/metadata.name: monitoring
        podSelector:
          matchLabels:
            app.kubernetes.io/name: prometheus
  dns:
    - namespaceSelector: {}
      podSelector:
        matchLabels:
          k8s-app: node-local-dns
  externalBroker:
    to:
      - ipBlock:
          cidr: 10.2.0.0/16
    ports:
      - 5671
  egress:
    broker:
      - ports:
          - protocol: TCP
            port: 636
    workers:
      - ports:
          - protocol: TCP
            port: 5432
ingress:
  enabled: true
  className: nginx
  annotations:
    example.com/whitelist: 10.0.0.0/8
  hosts:
    - rabbitmq.example.com
    - host: api.example.com
      paths:
        - path: /api
          pathType: ImplementationSpecific
  tls:
    - secretName: rabbitmq-certificate
      hosts:
        - rabbitmq.example.com
httpRoute:
  enabled: true
  annotations:
    example.com/route: management
  parentRefs:
    - name: public
      namespace: gateway
      sectionName: https
  hostnames:
    - rabbitmq.example.com
tests:
  queue: orders.new.helm-test
