apiVersion: batch/v1
kind: Job
metadata:
  name: '<masked>'
  annotations:
    example.com/owner: orders
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-weight: '1'
  labels:
    app.kubernetes.io/component: guard
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
  namespace: default
spec:
  activeDeadlineSeconds: 3600
  backoffLimit: 0
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions:
          - status: 'True'
            type: DisruptionTarget
  template:
    metadata:
      annotations:
        config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
        example.com/owner: orders
        sidecar.istio.io/nativeSidecar: 'true'
      labels:
        app.kubernetes.io/component: guard
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: messaging
        team: orders
    spec:
      automountServiceAccountToken: false
      containers:
        - name: guard
          command:
            - python3
            - -m
            - admin.guard
            - upgrade
            - --version=4.3.6
            - --check-queues
            - --replicas=5
            - --first-leaving-host=orders-broker-5.orders-broker-nodes.default.svc.cluster.example.
          env:
            - name: DEFAULT_ADMINISTRATOR
              value: root@orders
            - name: MANAGEMENT_URL
              value: http://orders-broker.default.svc.cluster.example.:15672
            - name: PYTHONPATH
              value: /code
          image: registry.example.com/library/python:3.15.3-slim
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 65536Ki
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
              memory: 196608Ki
            requests:
              cpu: 10m
              memory: 64Mi
          restartPolicy: Always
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
      nodeSelector:
        disk: ssd
      priorityClassName: messaging
      restartPolicy: Never
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: default
      terminationGracePeriodSeconds: 5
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
                  name: orders-guard
                  items: '<masked>'
        - name: secrets
          projected:
            sources:
              - configMap:
                  name: orders-guard-state
              - configMap:
                  name: orders-reconciler-state
                  items:
                    - key: desired.json
                      path: previous.json
                  optional: true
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
              - configMap:
                  name: orders-broker
                  items:
                    - key: management-url
                      path: management-url
                    - key: replicas
                      path: replicas
                    - key: version
                      path: version
                  optional: true
        - name: tools
          emptyDir:
            medium: Memory
            sizeLimit: 16Mi
        - name: config
          configMap:
            name: orders-broker
            optional: true
  ttlSecondsAfterFinished: 3600
