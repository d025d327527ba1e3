apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders-reconciler
  annotations:
    example.com/owner: orders
  labels:
    app.kubernetes.io/component: reconciler
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
  namespace: default
spec:
  progressDeadlineSeconds: 240
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: reconciler
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: messaging
  strategy:
    type: Recreate
  template:
    metadata:
      annotations:
        checksum/code: '<masked>'
        config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
        example.com/owner: orders
        kubectl.kubernetes.io/default-container: reconciler
        sidecar.istio.io/nativeSidecar: 'true'
      labels:
        app.kubernetes.io/component: reconciler
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: messaging
        team: orders
    spec:
      automountServiceAccountToken: false
      containers:
        - name: reconciler
          command:
            - python3
            - -m
            - admin
            - reconcile
          env:
            - name: CHECKSUM
              value: '<masked>'
            - name: DEFAULT_ADMINISTRATOR
              value: root@orders
            - name: FILES_CHECKSUM
              value: '<masked>'
            - name: MANAGEMENT_URL
              value: http://orders-broker:15672
            - name: PYTHONPATH
              value: /code
            - name: RECONCILER_URL
              value: http://localhost:8080
          image: registry.example.com/library/python:3.15.3-slim
          imagePullPolicy: IfNotPresent
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 30
            timeoutSeconds: 10
          ports:
            - name: metrics
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: /matched
              port: metrics
            periodSeconds: 2
            timeoutSeconds: 5
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 10m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: code
              mountPath: /code/admin
            - name: secrets
              mountPath: /run/secrets/rabbitmq
            - name: tools
              mountPath: /run/tools
        - name: tools
          command:
            - bash
            - /code/admin/brokers/tools.sh
          env:
            - name: POD_IPS
              valueFrom:
                fieldRef:
                  fieldPath: status.podIPs
            - name: ERL_MAX_PORTS
              value: '1024'
            - name: HOME
              value: /run/tools
            - name: RABBITMQ_CONF_ENV_FILE
              value: /etc/rabbitmq/conf.d/environment.sh
            - name: RABBITMQ_NODENAME
              value: rabbit@orders-broker-0.orders-broker-nodes.default.svc.cluster.example
            - name: RABBITMQ_USE_LONGNAME
              value: 'true'
          image: registry.example.com/mirror/rabbitmq:4.3.6-management@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
          imagePullPolicy: Always
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 10m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: code
              mountPath: /code/admin
            - name: secrets
              mountPath: /run/secrets/rabbitmq
            - name: tools
              mountPath: /run/tools
            - name: config
              mountPath: /etc/rabbitmq/conf.d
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
      terminationGracePeriodSeconds: 30
      tolerations:
        - effect: NoSchedule
          key: dedicated
          operator: Equal
          value: messaging
      volumes:
        - name: code
          projected:
            sources:
              - configMap:
                  name: orders-reconciler
                  items: '<masked>'
              - configMap:
                  name: orders-reconciler-topology
                  items: '<masked>'
        - name: secrets
          projected:
            sources:
              - configMap:
                  name: orders-reconciler-state
              - secret:
                  name: orders-broker
                  items:
                    - key: erlang-cookie
                      path: erlang-cookie
                  optional: true
              - secret:
                  name: orders-broker
                  items:
                    - key: username
                      path: users/administrator/username
                    - key: password
                      path: users/administrator/password
                  optional: true
              - secret:
                  name: orders-broker
                  items:
                    - key: worker-username
                      path: users/worker/username
                    - key: worker-password
                      path: users/worker/password
                  optional: true
              - secret:
                  name: orders-definitions
                  items:
                    - key: load_definition.json
                      path: import.json
                  optional: true
        - name: tools
          emptyDir:
            medium: Memory
            sizeLimit: 16Mi
        - name: config
          configMap:
            name: orders-broker
            optional: true
