apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: orders-broker
  annotations:
    example.com/owner: orders
    example.com/reviewed: '2026-11-24'
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
  namespace: default
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Delete
    whenScaled: Delete
  podManagementPolicy: Parallel
  replicas: 5
  selector:
    matchLabels:
      app.kubernetes.io/component: broker
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: messaging
  serviceName: orders-broker-nodes
  template:
    metadata:
      annotations:
        checksum/configmap: '<masked>'
        config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
        example.com/backup: data
        example.com/owner: orders
        sidecar.istio.io/nativeSidecar: 'true'
      labels:
        app.kubernetes.io/component: broker
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: messaging
        rabbitmq-workers/revision: '<masked>'
        team: orders
        tier: messaging
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/component: broker
                    app.kubernetes.io/instance: release-name
                    app.kubernetes.io/name: messaging
                topologyKey: kubernetes.io/hostname
              weight: 100
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/name: messaging
              topologyKey: topology.kubernetes.io/zone
      automountServiceAccountToken: false
      containers:
        - name: rabbitmq
          command:
            - bash
            - /etc/rabbitmq/conf.d/start.sh
          env:
            - name: POD_IPS
              valueFrom:
                fieldRef:
                  fieldPath: status.podIPs
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: RABBITMQ_ADVANCED_CONFIG_FILE
              value: /etc/rabbitmq/conf.d/advanced.config
            - name: RABBITMQ_CONF_ENV_FILE
              value: /etc/rabbitmq/conf.d/environment.sh
            - name: RABBITMQ_ENABLED_PLUGINS_FILE
              value: /etc/rabbitmq/conf.d/enabled_plugins
            - name: RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS
              value: '+S 2:2'
            - name: RABBITMQ_USE_LONGNAME
              value: 'true'
            - name: RABBITMQ_NODENAME
              value: rabbit@$(POD_NAME).orders-broker-nodes.$(POD_NAMESPACE).svc.cluster.example
          envFrom:
            - configMapRef:
                name: proxies
          image: registry.example.com/mirror/rabbitmq:4.3.6-management@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
          imagePullPolicy: Always
          lifecycle:
            preStop:
              exec:
                command:
                  - bash
                  - -c
                  - |
                    rabbitmq-upgrade await_online_quorum_plus_one -t 150
                    rabbitmq-upgrade drain -t 75
          livenessProbe:
            failureThreshold: 10
            periodSeconds: 60
            tcpSocket:
              port: amqp
            timeoutSeconds: 30
          ports:
            - name: amqp
              containerPort: 5672
            - name: management
              containerPort: 15672
            - name: metrics
              containerPort: 15692
            - name: mqtt
              containerPort: 1883
            - name: epmd
              containerPort: 4369
            - name: distribution
              containerPort: 25672
          readinessProbe:
            httpGet:
              path: /api/health/checks/ready-to-serve-clients
              port: management
              scheme: HTTP
            periodSeconds: 10
            timeoutSeconds: 5
          resources:
            limits:
              cpu: '2'
              memory: 2.5Gi
            requests:
              cpu: '1'
              memory: 2.5Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          startupProbe:
            failureThreshold: 600
            httpGet:
              path: /api/health/checks/ready-to-serve-clients
              port: management
              scheme: HTTP
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - name: config
              mountPath: /etc/rabbitmq/conf.d
            - name: secrets
              mountPath: /run/secrets/rabbitmq
            - name: home
              mountPath: /var/lib/rabbitmq
            - name: data
              mountPath: /var/lib/rabbitmq/mnesia
            - name: tmp
              mountPath: /tmp
            - name: plugins
              mountPath: /plugins
        - name: tail
          args:
            - release-name
          image: registry.example.com/tail:1
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
      dnsConfig:
        options:
          - name: ndots
            value: '2'
      enableServiceLinks: false
      hostAliases:
        - hostnames:
            - ldap.example.com
          ip: '10.1.2.3'
      imagePullSecrets:
        - name: shared-registry
        - name: registry
      initContainers:
        - name: plugins
          image: registry.example.com/plugins:4.3.9
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
      nodeSelector:
        disk: ssd
      priorityClassName: messaging
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: orders-rabbitmq
      terminationGracePeriodSeconds: 300
      tolerations:
        - effect: NoSchedule
          key: dedicated
          operator: Equal
          value: messaging
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: broker
              app.kubernetes.io/instance: release-name
              app.kubernetes.io/name: messaging
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      volumes:
        - name: config
          configMap:
            name: orders-broker
        - name: secrets
          secret:
            defaultMode: 288
            items:
              - key: erlang-cookie
                path: erlang-cookie
            secretName: orders-broker
        - name: home
          emptyDir:
            medium: Memory
            sizeLimit: 64Mi
        - name: tmp
          emptyDir: {}
        - name: plugins
          configMap:
            name: release-name-plugins
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        annotations:
          example.com/snapshots: '7'
        labels:
          app.kubernetes.io/component: broker
          app.kubernetes.io/instance: release-name
          app.kubernetes.io/name: messaging
          backup: nightly
      spec:
        accessModes:
          - ReadWriteOncePod
        resources:
          requests:
            storage: 20Gi
        storageClassName: fast
