apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: release-name-rabbitmq-workers-broker
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  podManagementPolicy: Parallel
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/component: broker
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: rabbitmq-workers
  serviceName: release-name-rabbitmq-workers-broker-nodes
  template:
    metadata:
      annotations:
        checksum/configmap: '<masked>'
        config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
        sidecar.istio.io/nativeSidecar: 'true'
      labels:
        app.kubernetes.io/component: broker
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: rabbitmq-workers
        rabbitmq-workers/revision: '<masked>'
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/component: broker
                  app.kubernetes.io/instance: release-name
                  app.kubernetes.io/name: rabbitmq-workers
              topologyKey: kubernetes.io/hostname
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
            - name: RABBITMQ_CONF_ENV_FILE
              value: /etc/rabbitmq/conf.d/environment.sh
            - name: RABBITMQ_ENABLED_PLUGINS_FILE
              value: /etc/rabbitmq/conf.d/enabled_plugins
            - name: RABBITMQ_USE_LONGNAME
              value: 'true'
            - name: RABBITMQ_NODENAME
              value: rabbit@$(POD_NAME).release-name-rabbitmq-workers-broker-nodes.$(POD_NAMESPACE).svc.cluster.local
          image: docker.io/library/rabbitmq:4.3.9-management
          imagePullPolicy: IfNotPresent
          lifecycle:
            preStop:
              exec:
                command:
                  - bash
                  - -c
                  - |
                    rabbitmq-upgrade await_online_quorum_plus_one -t 60
                    rabbitmq-upgrade drain -t 30
          ports:
            - name: amqps
              containerPort: 5671
            - name: management-tls
              containerPort: 15671
            - name: metrics-tls
              containerPort: 15691
            - name: epmd
              containerPort: 4369
            - name: distribution
              containerPort: 25672
          readinessProbe:
            httpGet:
              path: /api/health/checks/ready-to-serve-clients
              port: management-tls
              scheme: HTTPS
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: '1'
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          startupProbe:
            failureThreshold: 120
            httpGet:
              path: /api/health/checks/ready-to-serve-clients
              port: management-tls
              scheme: HTTPS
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
            - name: tls
              mountPath: /run/secrets/rabbitmq-tls
      enableServiceLinks: false
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: release-name-rabbitmq-workers-broker
      terminationGracePeriodSeconds: 120
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: broker
              app.kubernetes.io/instance: release-name
              app.kubernetes.io/name: rabbitmq-workers
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      volumes:
        - name: config
          configMap:
            name: release-name-rabbitmq-workers-broker
        - name: secrets
          secret:
            defaultMode: 288
            items:
              - key: erlang-cookie
                path: erlang-cookie
            secretName: broker-credentials
        - name: home
          emptyDir:
            medium: Memory
            sizeLimit: 64Mi
        - name: tmp
          emptyDir: {}
        - name: tls
          secret:
            defaultMode: 288
            items:
              - key: ca.crt
                path: ca.crt
              - key: tls.crt
                path: tls.crt
              - key: tls.key
                path: tls.key
            secretName: release-name-rabbitmq-workers-broker-tls
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels:
          app.kubernetes.io/component: broker
          app.kubernetes.io/instance: release-name
          app.kubernetes.io/name: rabbitmq-workers
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 20Gi
