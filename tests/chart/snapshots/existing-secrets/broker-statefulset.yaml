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
  podManagementPolicy: Parallel
  replicas: 1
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
          preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/component: broker
                    app.kubernetes.io/instance: release-name
                    app.kubernetes.io/name: rabbitmq-workers
                topologyKey: kubernetes.io/hostname
              weight: 100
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
            - name: amqp
              containerPort: 5672
            - name: management
              containerPort: 15672
            - name: metrics
              containerPort: 15692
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
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 1Gi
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
        fsGroupChangePolicy: OnRootMismatch
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: default
      terminationGracePeriodSeconds: 120
      volumes:
        - name: config
          configMap:
            name: release-name-rabbitmq-workers-broker
        - name: secrets
          secret:
            defaultMode: 288
            items:
              - key: cookie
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
              - key: tls.crt
                path: tls.crt
              - key: tls.key
                path: tls.key
            secretName: rabbitmq-example-com
        - name: data
          persistentVolumeClaim:
            claimName: rabbitmq
