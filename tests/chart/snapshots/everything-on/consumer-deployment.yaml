apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders-consumer
  annotations:
    example.com/owner: orders
    example.com/reload: 'true'
  labels:
    app.kubernetes.io/component: consumer
    app.kubernetes.io/instance: release-name
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: messaging
    app.kubernetes.io/part-of: rabbitmq-workers
    app.kubernetes.io/version: '<appVersion>'
    helm.sh/chart: rabbitmq-workers-0.0.0
    team: orders
  namespace: default
spec:
  replicas: 4
  selector:
    matchLabels:
      app.kubernetes.io/component: consumer
      app.kubernetes.io/instance: release-name
      app.kubernetes.io/name: messaging
  strategy:
    type: Recreate
  template:
    metadata:
      annotations:
        checksum/address: '<masked>'
        checksum/configmap: '<masked>'
        config.alpha.linkerd.io/proxy-enable-native-sidecar: 'true'
        example.com/owner: orders
        sidecar.istio.io/nativeSidecar: 'true'
      labels:
        app.kubernetes.io/component: consumer
        app.kubernetes.io/instance: release-name
        app.kubernetes.io/name: messaging
        team: orders
        tier: work
    spec:
      automountServiceAccountToken: false
      containers:
        - name: consumer
          command:
            - workers
            - run
          env:
            - name: LANGUAGE
              value: de
            - name: MQ_BATCH
              value: '50'
            - name: MQ_BATCH_WAIT
              value: '0.5'
            - name: MQ_CONCURRENCY
              value: '4'
            - name: MQ_HANDLER
              value: orders:handle
            - name: MQ_POOL
              value: processes
            - name: MQ_PREFETCH
              value: '300'
            - name: MQ_QUEUE
              value: orders.urgent
            - name: MQ_QUEUES
              value: '{"orders.urgent":{"MQ_BACKOFF":[1,30],"MQ_HINT_DEAD_LETTERS":"policy","MQ_INSPECT_QUEUE":false,"MQ_MAX_MESSAGES_PER_PROCESS":1000}}'
            - name: MQ_TIMEOUT
              value: '300'
            - name: PYTHONPATH
              value: /src:/app
          envFrom:
            - configMapRef:
                name: orders-consumer
          image: registry.example.com/example/workers:1.2.3
          imagePullPolicy: Always
          ports:
            - name: metrics
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 5
            timeoutSeconds: 2
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 50m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          startupProbe:
            failureThreshold: 300
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 1
          volumeMounts:
            - name: login
              mountPath: /run/secrets/rabbitmq
            - name: code-files
              mountPath: /src
            - name: temporary
              mountPath: /tmp
            - name: scratch
              mountPath: /scratch
          workingDir: /src
      enableServiceLinks: false
      imagePullSecrets:
        - name: shared-registry
        - name: registry
      initContainers:
        - name: wait-for-broker
          command:
            - workers
            - wait
          env:
            - name: LANGUAGE
              value: de
            - name: MQ_BATCH
              value: '50'
            - name: MQ_BATCH_WAIT
              value: '0.5'
            - name: MQ_CONCURRENCY
              value: '4'
            - name: MQ_HANDLER
              value: orders:handle
            - name: MQ_POOL
              value: processes
            - name: MQ_PREFETCH
              value: '300'
            - name: MQ_QUEUE
              value: orders.urgent
            - name: MQ_QUEUES
              value: '{"orders.urgent":{"MQ_BACKOFF":[1,30],"MQ_HINT_DEAD_LETTERS":"policy","MQ_INSPECT_QUEUE":false,"MQ_MAX_MESSAGES_PER_PROCESS":1000}}'
            - name: MQ_TIMEOUT
              value: '300'
            - name: PYTHONPATH
              value: /src:/app
          envFrom:
            - configMapRef:
                name: orders-consumer
          image: registry.example.com/example/workers:1.2.3
          imagePullPolicy: Always
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 50m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: login
              mountPath: /run/secrets/rabbitmq
            - name: code-files
              mountPath: /src
            - name: temporary
              mountPath: /tmp
            - name: scratch
              mountPath: /scratch
          workingDir: /src
      priorityClassName: messaging
      securityContext:
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: orders-consumer
      terminationGracePeriodSeconds: 90
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: consumer
              app.kubernetes.io/instance: release-name
              app.kubernetes.io/name: messaging
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      volumes:
        - name: login
          projected:
            sources:
              - secret:
                  name: orders-consumer
                  items:
                    - key: MQ_URL
                      path: MQ_URL
              - secret:
                  name: orders-broker
                  items:
                    - key: worker-username
                      path: MQ_USERNAME
                  optional: true
              - secret:
                  name: orders-broker
                  items:
                    - key: worker-password
                      path: MQ_PASSWORD
        - name: code-files
          secret:
            items:
              - key: fb38d0df-orders.py
                path: orders.py
            secretName: orders-worker-code-0395f4f4
        - name: temporary
          emptyDir: {}
        - name: scratch
          emptyDir: {}
