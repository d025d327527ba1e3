apiVersion: apps/v1
kind: Deployment
metadata:
  name: release-name-rabbitmq-workers-reconciler
  labels:
    app.kubernetes.io/component: reconciler
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: rabbitmq-workers
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
  namespace: default
spec:
  progressDeadlineSeconds: 240
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: reconciler
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: rabbitmq-workers
  strategy:
    type: Recreate
  template:
    metadata:
      annotations:
        checksum/code: '<masked>'
        config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
        kubectl.kubernetes.io/default-container: reconciler
        sidecar.istio.io/nativeSidecar: 'true'
      labels:
        app.kubernetes.io/component: reconciler
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: rabbitmq-workers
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
              value: admin
            - name: FILES_CHECKSUM
              value: '<masked>'
            - name: MANAGEMENT_SERVER_NAME
              value: rabbitmq.example.com
            - name: MANAGEMENT_URL
              value: https://release-name-rabbitmq-workers-broker:15671
            - name: PYTHONPATH
              value: /code
            - name: RECONCILER_URL
              value: http://localhost:8080
          image: docker.io/library/python:3.15.3-slim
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
              value: rabbit@release-name-rabbitmq-workers-broker-0.release-name-rabbitmq-workers-broker-nodes.default.svc.cluster.local
            - name: RABBITMQ_USE_LONGNAME
              value: 'true'
          image: docker.io/library/rabbitmq:4.3.9-management
          imagePullPolicy: IfNotPresent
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
      terminationGracePeriodSeconds: 30
      volumes:
        - name: code
          projected:
            sources:
              - configMap:
                  name: release-name-rabbitmq-workers-reconciler
                  items: '<masked>'
              - configMap:
                  name: release-name-rabbitmq-workers-reconciler-topology
                  items: '<masked>'
        - name: secrets
          projected:
            sources:
              - configMap:
                  name: release-name-rabbitmq-workers-reconciler-state
              - secret:
                  name: release-name-rabbitmq-workers-broker
                  items:
                    - key: erlang-cookie
                      path: erlang-cookie
                  optional: true
              - secret:
                  name: release-name-rabbitmq-workers-broker-tls
                  items:
                    - key: ca.crt
                      path: ca.crt
                  optional: true
              - secret:
                  name: release-name-rabbitmq-workers-broker
                  items:
                    - key: username
                      path: users/administrator/username
                    - key: password
                      path: users/administrator/password
                  optional: true
              - secret:
                  name: release-name-rabbitmq-workers-broker
                  items:
                    - key: worker-username
                      path: users/worker/username
                    - key: worker-password
                      path: users/worker/password
                  optional: true
        - name: tools
          emptyDir:
            medium: Memory
            sizeLimit: 16Mi
        - name: config
          configMap:
            name: release-name-rabbitmq-workers-broker
            optional: true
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
            optional: true
            secretName: release-name-rabbitmq-workers-broker-tls
